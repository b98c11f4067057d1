// SPDX-License-Identifier: MPL-2.0
// Accepts the beginning of an id, or a node's name, where the API expects an id.
#include <utility>

#include "agent/http/routes.h"
#include "core/base/fields.h"

namespace agent::http {
namespace {

using core::server::Ask;
using core::server::QueryAnswer;
using Then = std::function<void(const Call&)>;

struct Stub {
  std::string id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Stub::id);
  }
};

core::server::Query query_of(const Call& call, Ask ask) {
  core::server::Query query;
  query.ask = ask;
  query.ns = "*";
  query.stale = call.request().query.has("stale");
  return query;
}

Ask list_of(Ask object) {
  return object == Ask::node    ? Ask::nodes
         : object == Ask::alloc ? Ask::allocs
         : object == Ask::eval  ? Ask::evals
                                : Ask::deployments;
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
          400, "\"" + call.id() + "\" is meant for several: " + stubs[0].id + ", " + stubs[1].id + " ...");
    stubs.empty() ? otherwise(call) : then(call.with_id(stubs[0].id));
  });
}

void by_beginning(const Call& call, Ask object, const Then& then) {
  auto begins = query_of(call, list_of(object));
  begins.prefix = call.id();
  call.narrow(begins);
  if (object != Ask::node) return choose(call, std::move(begins), then, then);
  auto named = query_of(call, Ask::nodes);
  named.filter = "Name == " + filter_value(call.id());
  choose(call, std::move(named), then,
         [begins = std::move(begins), then](const Call& again) { choose(again, begins, then, then); });
}

}  // namespace

void resolve(const Call& call, Ask object, Then then) {
  if (core::is_uuid(call.id())) return then(call);
  if (object == Ask::node && !may(call.asker(), Right::node_read, "")) return then(call);
  auto exact = query_of(call, object);  // an operator may have configured a node id that is no UUID
  exact.id = call.id();
  call.gateway().query(std::move(exact),
                       [call, object, then = std::move(then)](const core::Result<QueryAnswer>& found) {
                         if (found.ok() && found->json) return then(call);
                         by_beginning(call, object, then);
                       });
}

}  // namespace agent::http
