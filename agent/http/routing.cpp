// SPDX-License-Identifier: MPL-2.0
// What happens between a request and the handler of its route: who answers it, whether the asker may, and
// which object is meant.
#include <set>
#include <utility>

#include "agent/http/history.h"
#include "agent/http/pages.h"
#include "agent/http/routes.h"
#include "agent/http/web.h"

namespace agent::http {
namespace {

using core::server::Ask;

// The kind of object in the path whose id may be shortened.
std::optional<Ask> resolved(std::string_view path) {
  if (path.find(":node") != std::string_view::npos) return Ask::node;
  if (path.find(":alloc") != std::string_view::npos) return Ask::alloc;
  if (path.find(":eval") != std::string_view::npos) return Ask::eval;
  if (path.find(":deployment") != std::string_view::npos) return Ask::deployment;
  return std::nullopt;
}

// Answers a request whose path lacks the id.
void fail_without_id(const Call& call, const Route& route) {
  if (route.path.starts_with("/v1/client/fs/")) return call.fail(400, "must provide a valid alloc id");
  const auto object = resolved(route.path);
  if (route.path.starts_with("/v1/service/")) return call.fail(400, "missing service name");
  if (route.path.starts_with("/v1/namespace/")) return call.fail(400, "Missing Namespace Name");
  if (route.path.starts_with("/v1/node/pool/")) return call.fail(400, "missing node pool name");
  if (route.path.starts_with("/v1/var/")) return call.fail(400, "missing variable path");
  if (route.path.starts_with("/v1/volume/")) return call.fail(400, "missing volume ID");
  if (route.path.starts_with("/v1/plugin/")) return call.fail(400, "missing plugin ID");
  if (route.path.ends_with("/:profile")) return call.fail(404, "Invalid method");
  if (route.path.starts_with("/v1/scaling/")) return call.fail(404, "policy not found");
  if (route.path.starts_with("/v1/acl/policy/")) return call.fail(400, "Missing Policy Name");
  if (route.path.ends_with("/:accessor")) return call.fail(400, "Missing Token Accessor");
  if (route.path.ends_with("/:role")) return call.fail(400, "missing ACL role ID");
  if (route.path.ends_with("/:object")) return call.fail(400, "missing ID");
  if (route.path.ends_with("/:key")) return call.fail(400, "missing key ID");
  if (route.path.ends_with("/:method")) return call.fail(400, "missing ACL auth-method name");
  if (route.path.ends_with("/:rule")) return call.fail(400, "missing ACL binding rule ID");
  call.fail(500, std::string("missing ") +
                     (!object                 ? "job"
                      : *object == Ask::node  ? "node"
                      : *object == Ask::alloc ? "allocation"
                      : *object == Ask::eval  ? "evaluation"
                                              : "deployment") +
                     " ID");
}

// The namespace or node pool in which the asker needs the right. A single job or volume is in one namespace,
// so "*" means "default" for it.
std::string place_of(const Call& call, const Route& route) {
  if (route.right == Right::see_namespace || route.right == Right::pool_write ||
      route.right == Right::pool_delete)
    return call.id();
  if (route.right == Right::pool_read) return call.id().empty() ? "*" : call.id();
  const auto ns = call.ns();
  const bool single = route.path.starts_with("/v1/job/") || route.path.starts_with("/v1/volume/") ||
                      route.path.starts_with("/v1/volumes/claim/");
  return ns == "*" && single ? "default" : ns;
}

// Whether the body says what the request is about. Then the handler checks the rights.
bool is_in_body(const Call& call, const Route& route) {
  if (route.handle == exec_in_task || route.handle == run_action) {
    const auto handshake = bool_parameter(call.request(), "ws_handshake", false);
    return handshake.ok() && *handshake;
  }
  return route.handle == register_job || route.handle == plan_job || route.handle == validate_job ||
         (route.handle == set_pool && route.path == "/v1/node/pools");
}

// Allocations and evaluations are in the namespace of their job, whatever the request names: check the
// right there.
void with_object(const Call& found, const Route& route, Ask object) {
  if (found.asker().free() || object == Ask::node || capabilities_of(route.right) == 0)
    return route.handle(found);
  found.gateway().namespace_of(object, found.id(), [found, &route](const core::Result<std::string>& ns) {
    if (!ns.ok()) return found.fail(ns.error());
    if (!ns->empty() && !may(found.asker(), route.right, *ns)) return found.fail(403, "Permission denied");
    route.handle(found);
  });
}

void unless_action(const Call& call, const Route& route) {
  core::server::Query query;
  query.ask = Ask::job;
  query.ns = place_of(call, route);
  query.id = call.id();
  call.gateway().query(std::move(query), [call, &route](const core::Result<core::server::QueryAnswer>& job) {
    if (!job.ok()) return call.fail(job.error());
    if (job->json) return route.handle(call);
    call.fail(404, kNoJobOrAction);
  });
}

void carry_out(const Call& call, const Route& route) {
  if (const auto known = check_parameters(call.request(), route.parameters); !known.ok())
    return call.fail(known.error());
  if (only_refuses(route)) return route.handle(call);
  if (route.path.find(':') != std::string_view::npos && call.id().empty())
    return fail_without_id(call, route);
  // Reads and registrations say themselves that the job is missing or has another id.
  if (route.handle == deregister_job && may_name_action(call)) return unless_action(call, route);
  if (const auto object = resolved(route.path))
    return resolve(call, *object,
                   [&route, object](const Call& found) { with_object(found, route, *object); });
  route.handle(call);
}

void answer(const Call& call, const Route& route) {
  const auto& api = call.api();
  const bool direct = call.request().passed == net::http::Passed::no;
  const bool here = route.answers == For::agent || route.answers == For::itself;
  const bool names_server = route.parameters.find("server_id") != std::string_view::npos &&
                            !call.request().query.get("server_id").value_or("").empty();
  if (route.answers == For::agent && !direct && !names_server)
    return call.fail(403, "not through another agent");
  if (direct && harmful(route.right))
    if (const auto why =
            foreign_page(call.request(), api.extra_headers.find("Access-Control-Allow-Origin").value_or("")))
      return call.fail(403, *why);
  if (!here && call.elsewhere()) return;
  const bool for_server = route.answers == For::server || route.answers == For::authority;
  if (for_server && !api.self.server) return call.pass_on(api.self.region);
  if (route.answers == For::authority && call.passed_to_authority()) return;
  if (!api.acl && route.path.starts_with("/v1/acl/") && route.handle != get_own_token)
    return call.fail(400, "ACL support disabled");
  if (!api.acl || route.right == Right::none) return carry_out(call, route);
  // There are no tokens before there is a cluster.
  if (route.handle == agent_join && api.self.unformed && api.self.unformed()) return carry_out(call, route);
  // Servers know all rights. A client agent asks them only for requests that it must answer itself.
  if (!api.self.server && route.answers != For::agent && route.answers != For::node)
    return call.pass_on(api.self.region);
  if (is_in_body(call, route)) return carry_out(call, route);
  const auto object = resolved(route.path);
  const bool of_object = object && *object != Ask::node;
  call.authorize(route.right, of_object ? "*" : place_of(call, route),
                 [&route](const Call& known) { carry_out(known, route); });
}

// A page of another origin may read an answer only if it had to know a secret for it: a token, or the whole
// id of an allocation, which it cannot list or guess. Otherwise every page that a user visits could read the
// files and logs of tasks. A preflight and the host's use of resources reveal nothing of them.
bool is_safe_from_pages(const Call& call, const Route& route) {
  if (call.is(net::http::Method::options) || route.path == "/v1/client/stats") return true;
  if (call.api().acl && !call.asker().token.empty()) return true;
  return resolved(route.path) == Ask::alloc && core::is_uuid(call.id());
}

// Answers the CORS preflight that browsers send before a page of another origin may read an answer.
void preflight(const Call& call) {
  auto allowed = Response::empty(200);
  allowed.headers.set("Access-Control-Allow-Methods", "GET");
  allowed.headers.set("Access-Control-Allow-Headers", "X-Nomad-Token, Authorization");
  call.send(std::move(allowed));
}

}  // namespace

bool may_name_action(const Call& call) {
  const std::string_view target = call.request().target;
  const auto path = target.substr(0, target.find('?'));
  return call.id().find('/') != std::string::npos && path.find("%2F") == path.npos &&
         path.find("%2f") == path.npos;
}

net::http::Router routes(const Api& api) {
  net::http::Router router;
  std::set<std::string_view> readable;
  for (const auto& route : all_routes()) {
    const bool by_all = route.answers == For::node;
    const auto call_of = [&api, &route, by_all](Request request, Responder responder) {
      const Call call(api, std::move(request), std::move(responder));
      return by_all && is_safe_from_pages(call, route) ? call.for_any_origin() : call;
    };
    router.add(route.path,
               by_all ? route.methods & ~net::http::bit(net::http::Method::options) : route.methods,
               [call_of, &route](Request request, Responder responder) {
                 answer_at_its_moment(call_of(std::move(request), std::move(responder)), route, answer);
               });
    if (by_all && readable.insert(route.path).second)
      router.add(route.path, net::http::bit(net::http::Method::options),
                 [call_of](Request request, Responder responder) {
                   preflight(call_of(std::move(request), std::move(responder)));
                 });
  }
  if (api.web_pages) add_web_pages(router, api);
  return router;
}

}  // namespace agent::http
