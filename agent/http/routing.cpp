// SPDX-License-Identifier: MPL-2.0
// The steps between a request and the handler of its route: which agent answers it, whether the asker may,
// and which object is meant.
#include <set>
#include <utility>

#include "agent/http/access/command_level.h"
#include "agent/http/computations.h"
#include "agent/http/history.h"
#include "agent/http/node/exec_handshake.h"
#include "agent/http/own_node.h"
#include "agent/http/pages.h"
#include "agent/http/reads/object_reads.h"
#include "agent/http/routes.h"
#include "agent/http/token_guard.h"
#include "agent/http/web.h"

namespace agent::http {
namespace {

using core::server::ObjectKind;

// The kind of object in the path whose id may be shortened.
std::optional<ObjectKind> resolved(std::string_view path) {
  if (path.find(":node") != std::string_view::npos) return ObjectKind::node;
  if (path.find(":alloc") != std::string_view::npos) return ObjectKind::alloc;
  if (path.find(":eval") != std::string_view::npos) return ObjectKind::eval;
  if (path.find(":deployment") != std::string_view::npos) return ObjectKind::deployment;
  return std::nullopt;
}

const char* noun_of(ObjectKind object) {
  if (object == ObjectKind::node) return "node";
  if (object == ObjectKind::alloc) return "allocation";
  return object == ObjectKind::eval ? "evaluation" : "deployment";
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
  if (route.path.ends_with("/:profile"))
    return call.fail(404, "Invalid method: the path must end with the name of a profile");
  if (route.path.starts_with("/v1/scaling/")) return call.fail(404, "policy not found");
  if (route.path.starts_with("/v1/acl/policy/")) return call.fail(400, "Missing Policy Name");
  if (route.path.ends_with("/:accessor")) return call.fail(400, "Missing Token Accessor");
  if (route.path.find("/:host") != std::string_view::npos) return call.fail(400, "missing host name");
  if (route.path.ends_with("/:role")) return call.fail(400, "missing ACL role ID");
  if (route.path.ends_with("/:object")) return call.fail(400, "missing ID");
  if (route.path.ends_with("/:key")) return call.fail(400, "missing key ID");
  if (route.path.ends_with("/:method")) return call.fail(400, "missing ACL auth-method name");
  if (route.path.ends_with("/:rule")) return call.fail(400, "missing ACL binding rule ID");
  call.fail(500, std::string("missing ") + (object ? noun_of(*object) : "job") + " ID");
}

// A single job or volume is in one namespace, so "*" means "default" for it.
bool is_about_one(const Route& route) {
  return route.path.starts_with("/v1/job/") || route.path.starts_with("/v1/volume/") ||
         route.path.starts_with("/v1/volumes/claim/");
}

// Allocations, evaluations and deployments are in the namespace of their job, whatever the request names.
bool has_own_namespace(const Route& route) {
  const auto object = resolved(route.path);
  return object && *object != ObjectKind::node && capabilities_of(route.right) != 0;
}

// The namespace or node pool in which the asker needs the right before anything is looked up; "*": in any.
std::string place_of(const Call& call, const Route& route) {
  if (route.place == In::path) return call.id();
  if (route.place == In::body) return "*";
  const bool named = !call.request().query.get("namespace").value_or("").empty();
  if (has_own_namespace(route)) return route.place == In::both && named ? call.ns() : "*";
  return call.ns() == "*" && is_about_one(route) ? "default" : call.ns();
}

Right right_of(const Call& call, const Route& route) {
  return route.other.applies != nullptr && route.other.applies(call) ? route.other.right : route.right;
}

// Whether the request may be carried out a second time.
bool only_reads(const Call& call, const Route& route) {
  const bool reads_with_body = route.handle == job_statuses || route.handle == search ||
                               route.handle == search_fuzzy || route.handle == operator_sql ||
                               route.handle == simulate || route.handle == plan_job ||
                               route.handle == validate_job || route.handle == parse_job;
  return call.is(net::http::Method::get) || reads_with_body;
}

void answer(const Call& call, const Route& route);

// Reads may take long: they end with the token, or with its right in `where`. The event stream sees to that
// itself, since the events tell it when rights change.
void handle(const Call& call, const Route& route, const std::string& where) {
  const bool checked = !(route.place == In::body && route.answers == For::itself);
  const bool guarded = call.asker().identity != nullptr ? checked && route.handle != event_stream
                                                        : call.api().self.server && call.api().may_miss_acl();
  if (!only_reads(call, route) || !guarded || route.right == Right::none) return route.handle(call);
  guard_answer(call, having(call.right(), where), route.handle,
               [&route](const Call& again) { answer(again, route); });
}

// Like Call::permits(), but the refusal does not reveal the object's namespace.
bool permits_object(const Call& call, ObjectKind object, std::string_view ns) {
  if (may(call.asker(), call.right(), ns)) return true;
  call.fail(permission_denied(call.asker(), describe_for_object(call.right(), noun_of(object))));
  return false;
}

void with_object(const Call& found, const Route& route, ObjectKind object) {
  if (found.asker().free() || !has_own_namespace(route)) return handle(found, route, place_of(found, route));
  // A node may still have an allocation that the servers have forgotten.
  const auto* own = object == ObjectKind::alloc ? found.api().own_node : nullptr;
  if (const auto alloc = own == nullptr ? nullptr : own->node.alloc(core::AllocId{found.id()})) {
    if (permits_object(found, object, alloc->ns)) handle(found, route, alloc->ns);
    return;
  }
  found.gateway().namespace_of(object, found.id(),
                               [found, &route, object](const core::Result<std::string>& ns) {
                                 if (!ns.ok()) return found.fail(ns.error());
                                 if (ns->empty()) return handle(found, route, "*");
                                 if (permits_object(found, object, *ns)) handle(found, route, *ns);
                               });
}

void unless_action(const Call& call, const Route& route) {
  core::server::Query query{.request = cs::GetJob{call.id()}, .ns = place_of(call, route)};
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
  // Nobody's token is looked at on a public route, so it must not complete ids.
  const bool completes_ids = route.right != Right::none || !call.api().enforces_acl();
  if (const auto object = resolved(route.path); object && completes_ids)
    return resolve(call, *object,
                   [&route, object](const Call& found) { with_object(found, route, *object); });
  screen_body(call, route.path,
              [&route](const Call& screened) { handle(screened, route, place_of(screened, route)); });
}

// Has no rights. A handler that forgot to look up the token would be refused everything.
core::acl::IdentityPtr nobody() { return std::make_shared<const core::acl::Identity>(); }

void check_and_carry_out(const Call& call, const Route& route) {
  const auto& api = call.api();
  const auto right = right_of(call, route);
  if (!api.enforces_acl() && route.path.starts_with("/v1/acl/") && route.handle != get_own_token)
    return call.fail(400, "ACL support disabled");
  if (!api.enforces_acl() || right == Right::none) return carry_out(call.known_as(nullptr, right), route);
  // There are no tokens before there is a cluster.
  if (route.handle == agent_join && api.self.unformed && api.self.unformed()) return carry_out(call, route);
  // Servers know all rights. A client agent asks them only for requests that it must answer itself.
  if (!api.self.server && route.answers != For::agent && route.answers != For::node)
    return call.pass_on(api.self.region);
  if (route.place == In::body && route.answers == For::itself)
    return carry_out(call.known_as(nobody(), right), route);
  const bool reads_anywhere = call.ns() == "*" && is_about_one(route) && call.is(net::http::Method::get);
  const auto place = place_of(call, route);
  call.authorize(right, reads_anywhere ? "*" : place, [&route, place](const Call& known) {
    // The asker may read in some namespace, but not in the one that "*" stands for.
    if (!may(known.asker(), known.right(), place))
      return known.fail(404, "not found in namespace \"*\": this request needs a specific namespace");
    carry_out(known, route);
  });
}

// Whether the agent has to ask its cluster about ACLs first. A server does so only before writes, which need
// a leader anyway. Its reads are judged again when they are answered (token_guard.h), so that those that need
// no leader work without one.
bool needs_current_acl(const Call& call, const Route& route) {
  if (!call.api().may_miss_acl()) return false;
  if (route.right == Right::none && !route.path.starts_with("/v1/acl/")) return false;
  return !call.api().self.server ||
         (!only_reads(call, route) && route.answers != For::agent && route.answers != For::node);
}

void answer(const Call& call, const Route& route) {
  if (const auto level = command_level(call.request()); !level.ok()) return call.fail(level.error());
  const auto& api = call.api();
  const bool direct = call.request().passed == net::http::Passed::no;
  // Any agent can parse a job, but only the region that the request names knows its token.
  const bool here = route.answers == For::agent ||
                    (route.answers == For::itself && !(route.handle == parse_job && api.enforces_acl()));
  const auto names = [&](std::string_view agent) {
    return route.parameters.find(agent) != std::string_view::npos &&
           !call.request().query.get(agent).value_or("").empty();
  };
  if (route.answers == For::agent && !direct && !names("server_id") && !names("node_id"))
    return call.fail(403, "this request must be sent to the agent directly, not through another agent");
  if (direct && harmful(route.right))
    if (const auto why =
            foreign_page(call.request(), api.extra_headers.find("Access-Control-Allow-Origin").value_or(""),
                         api.enforces_acl() && route.handle != agent_join))
      return call.fail(403, *why);
  if (route.parameters.find("ws_handshake") != std::string_view::npos) {
    const auto handshake = bool_parameter(call.request(), "ws_handshake", false);
    if (!handshake.ok()) return call.fail(handshake.error());
    if (*handshake) return take_handshake(call, route, answer);
  }
  if (!here && call.elsewhere()) return;
  const bool for_server = route.answers == For::server || route.answers == For::authority;
  if (for_server && !api.self.server) return call.pass_on(api.self.region);
  if (route.answers == For::authority && call.passed_to_authority()) return;
  if (!needs_current_acl(call, route)) return check_and_carry_out(call, route);
  api.cluster_acl->refresh([call, &route](const core::Status& learnt) {
    learnt.ok() ? check_and_carry_out(call, route) : call.fail(learnt.error());
  });
}

// A page of another origin may read an answer only if it had to know a secret for it: a token, or the whole
// id of an allocation, which it cannot list or guess. Otherwise every page that a user visits could read the
// files and logs of tasks. A preflight and the host's use of resources reveal nothing of them.
bool is_safe_from_pages(const Call& call, const Route& route) {
  if (call.is(net::http::Method::options) || route.path == "/v1/client/stats") return true;
  if (call.api().enforces_acl() && !call.asker().token.empty()) return true;
  return resolved(route.path) == ObjectKind::alloc && core::is_uuid(call.id());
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
    const auto call_of = [&api, &route, by_all](Request&& request, Responder&& responder) {
      Call call(api, std::move(request), std::move(responder));
      if (by_all && is_safe_from_pages(call, route)) call = call.for_any_origin();
      return call;
    };
    router.add(route.path,
               by_all ? route.methods & ~net::http::bit(net::http::Method::options) : route.methods,
               with_object_reads(api, route, [call_of, &route](Request&& request, Responder&& responder) {
                 answer_at_its_moment(call_of(std::move(request), std::move(responder)), route, answer);
               }));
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
