// SPDX-License-Identifier: MPL-2.0
// Accepts the beginning of an id, or a node's name, where the API expects an id.
#include <utility>

#include "agent/http/routes.h"
#include "core/base/fields.h"

namespace agent::http {
namespace {

using core::server::ObjectKind;
using core::server::QueryAnswer;
using Then = std::function<void(const Call&)>;

struct Stub {
  std::string id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Stub::id);
  }
};

cs::Query query_of(const Call& call, cs::QueryRequest request) {
  return {.request = std::move(request), .ns = "*", .stale = call.request().query.has("stale")};
}

// Calls `then` with the one object that the query finds. Several are an error. If there is none, or the query
// fails, calls `otherwise`.
void choose(const Call& call, core::server::Query query, const Then& then, const Then& otherwise) {
  query.per_page = 2;
  call.gateway().query(std::move(query), [call, then, otherwise](const core::Result<QueryAnswer>& found) {
    std::vector<Stub> stubs;
    if (found.ok() && found->json)
      if (const auto document = core::json::parse(*found->json);
          !document.ok() || !core::decode(document->root(), stubs).ok())
        stubs.clear();
    if (stubs.size() > 1)
      return call.fail(
          400, "\"" + call.id() + "\" matches several objects: " + stubs[0].id + ", " + stubs[1].id + " ...");
    stubs.empty() ? otherwise(call) : then(call.with_id(stubs[0].id));
  });
}

void by_beginning(const Call& call, ObjectKind object, const Then& then) {
  auto begins = query_of(call, list_request(object));
  begins.prefix = call.id();
  call.narrow(begins);
  if (object != ObjectKind::node) return choose(call, std::move(begins), then, then);
  auto named = query_of(call, cs::ListNodes{});
  named.filter = "Name == " + filter_value(call.id());
  choose(call, std::move(named), then,
         [begins = std::move(begins), then](const Call& again) { choose(again, begins, then, then); });
}

}  // namespace

void resolve(const Call& call, ObjectKind object, Then then) {
  if (core::is_uuid(call.id())) return then(call);
  if (object == ObjectKind::node && !may(call.asker(), Right::node_read, "")) return then(call);
  // an operator may have configured a node id that is no UUID
  auto exact = query_of(call, get_request(object, call.id()));
  call.gateway().query(std::move(exact),
                       [call, object, then = std::move(then)](const core::Result<QueryAnswer>& found) {
                         if (found.ok() && found->json) return then(call);
                         by_beginning(call, object, then);
                       });
}

}  // namespace agent::http
