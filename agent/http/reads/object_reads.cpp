// SPDX-License-Identifier: MPL-2.0
#include "agent/http/reads/object_reads.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "agent/http/access/command_level.h"

namespace agent::http {
namespace {

template <class Kind>
cs::QueryRequest request_with_id(std::string_view id) {
  return Kind{std::string(id)};
}

struct ObjectRoute {
  std::string_view path;
  cs::QueryRequest (*request)(std::string_view id);
  std::string_view missing;
  bool has_uuid = false;       // anything else has to be completed first
  bool own_namespace = false;  // the right is needed in a namespace that only the object tells
};

constexpr ObjectRoute kObjectRoutes[] = {
    {"/v1/job/:job", request_with_id<cs::GetJob>, "job not found"},
    {"/v1/job/:job/summary", request_with_id<cs::GetJobSummary>, "job not found"},
    {"/v1/node/:node", request_with_id<cs::GetNode>, "node not found", true},
    {"/v1/allocation/:alloc", request_with_id<cs::GetAlloc>, "alloc not found", true, true},
};

class ObjectReads : public std::enable_shared_from_this<ObjectReads> {
 public:
  ObjectReads(const Api& api, const Route& route, const ObjectRoute& object, net::http::Handler usual)
      : api_(api), route_(route), object_(object), usual_(std::move(usual)) {}

  void handle(Request&& request, Responder&& responder) const {
    if (!is_plain(request)) return usual_(std::move(request), std::move(responder));
    const auto read = std::make_shared<Read>(shared_from_this(), std::move(request), std::move(responder));
    const auto& call = read->call;
    const auto& given = call.request().query;
    cs::Query query{object_.request(call.id())};
    if (const auto ns = given.get("namespace"); ns && !ns->empty()) query.ns = *ns;
    if (const auto stale = given.get("stale")) query.stale = *stale != "false";
    if (call.old_client() || !admits(*read, query.ns)) return usual_(call.request(), call.responder());
    api_.gateway.query(std::move(query), [read](const core::Result<cs::QueryAnswer>& found) {
      read->by->answer(*read, found);
    });
    read->waits = true;
  }

 private:
  struct Read {
    Read(std::shared_ptr<const ObjectReads> reads, Request&& request, Responder&& responder)
        : by(std::move(reads)), call(by->api_, std::move(request), std::move(responder)) {}
    std::shared_ptr<const ObjectReads> by;
    Call call;
    core::acl::IdentityPtr identity;  // null: ACLs are disabled
    bool waits = false;               // the query was not answered at once
  };

  bool is_plain(const Request& request) const {
    if (!api_.self.server || api_.may_miss_acl() || !command_level(request).ok()) return false;
    const auto id = request.rest();
    if (object_.has_uuid ? !core::is_uuid(id) : id.empty() || id.find('/') != id.npos) return false;
    // A parameter with a wrong escape is not among those below, and has to be refused.
    if (request.target.find('%') != std::string::npos) return false;
    return std::ranges::all_of(request.query.parameters(), [&](const auto& parameter) {
      const auto& [name, value] = parameter;
      return name == "stale" || (name == "namespace" && value != "*") ||
             (name == "region" && value == api_.self.region);
    });
  }

  bool admits(Read& read, std::string_view ns) const {
    if (!api_.enforces_acl()) return true;
    read.identity = api_.gateway.identity_now(read.call.asker().token);
    if (read.identity == nullptr) return false;
    const Asker asker{.token = {}, .identity = read.identity};
    return object_.own_namespace ? asker.manages() : may(asker, route_.right, ns);
  }

  bool is_still_admitted(const Read& read) const {
    if (read.identity == nullptr) return !api_.enforces_acl();
    return api_.gateway.identity_now(read.call.asker().token) == read.identity;
  }

  void answer(const Read& read, const core::Result<cs::QueryAnswer>& found) const {
    const auto& call = read.call;
    if (read.waits && !is_still_admitted(read)) return usual_(call.request(), call.responder());
    found.ok() ? call.answer(*found, object_.missing) : call.fail(found.error());
  }

  const Api& api_;
  const Route& route_;
  const ObjectRoute& object_;
  net::http::Handler usual_;
};

}  // namespace

net::http::Handler with_object_reads(const Api& api, const Route& route, net::http::Handler usual) {
  const auto* const object = std::ranges::find(kObjectRoutes, route.path, &ObjectRoute::path);
  if (object == std::end(kObjectRoutes) || route.methods != net::http::kGet) return usual;
  ASSERT(route.answers == For::region && route.place == In::request && route.other.applies == nullptr);
  return [reads = std::make_shared<const ObjectReads>(api, route, *object, std::move(usual))](
             Request&& request, Responder&& responder) {
    reads->handle(std::move(request), std::move(responder));
  };
}

}  // namespace agent::http
