// SPDX-License-Identifier: MPL-2.0
// /v1/search: finds objects of all kinds by the beginning of their ids. Sends one query per kind, and answers
// when all results are there.
#include <algorithm>
#include <array>
#include <map>
#include <memory>

#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/fields.h"
#include "core/base/limits.h"

namespace agent::http {
namespace {

using core::server::QueryAnswer;

using core::model::RecordKind;

struct Context {
  std::string_view name;
  cs::QueryRequest request;
  Right right = Right::read_job;
};
const std::array<Context, 12> kContexts{
    {{"allocs", cs::ListAllocs{}},
     {"jobs", cs::ListJobs{}},
     {"nodes", cs::ListNodes{}, Right::node_read},
     {"evals", cs::ListEvals{}},
     {"deployment", cs::ListDeployments{}},
     {"plugins", cs::ListCsiPlugins{}, Right::plugin_list},
     {"volumes", cs::ListCsiVolumes{}, Right::csi_list},
     {"scaling_policy", cs::ListScalingPolicies{}},
     {"vars", cs::ListVariables{}, Right::variables_list},
     {"namespaces", cs::ListRecords{RecordKind::name_space}, Right::see_namespace},
     {"node_pools", cs::ListRecords{RecordKind::node_pool}, Right::pool_read},
     {"host_volumes", cs::ListHostVolumes{}, Right::host_volume_read}}};

const Context* find_context(std::string_view name) {
  return std::find_if(kContexts.begin(), kContexts.end(), [&](const Context& c) { return c.name == name; });
}

struct Body {
  std::string prefix, context;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Prefix", &Body::prefix);
    visit("Context", &Body::context);
  }
};

struct Found {
  std::string id, name;  // objects without an id are found by name, variables by path
  std::string path;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Found::id);
    visit("Name", &Found::name);
    visit("Path", &Found::path);
  }
};

// The results so far; shared by the running queries.
struct Search {
  Call call;
  std::string prefix;
  std::map<std::string, std::vector<std::string>, std::less<>> matches;
  std::map<std::string, bool, std::less<>> truncated;
  core::Index index;
  bool known_leader = true;
  core::Duration last_contact{};  // the longest of all answers
  std::size_t waiting = 0;
  std::optional<core::Error> failed;
};

void answer(const Search& search) {
  if (search.failed) return search.call.fail(*search.failed);
  core::json::Writer w;
  w.begin_object();
  w.key("Matches");
  w.begin_object();
  for (const auto& [context, ids] : search.matches) {
    w.key(context);
    core::encode(w, ids);
  }
  w.end_object();
  w.key("Truncations");
  w.begin_object();
  for (const auto& [context, truncated] : search.truncated) {
    w.key(context);
    w.boolean(truncated);
  }
  w.end_object();
  w.key("Index");
  w.uint64(search.index.value);
  w.key("LastContact");
  core::encode(w, search.last_contact);
  w.key("KnownLeader");
  w.boolean(search.known_leader);
  w.end_object();
  search.call.ok(w.take(), {.json = {},
                            .index = search.index,
                            .known_leader = search.known_leader,
                            .last_contact = search.last_contact,
                            .next_token = {}});
}

void take(Search& search, std::string_view context, core::Result<QueryAnswer> found) {
  auto& ids = search.matches[std::string(context)];
  auto& truncated = search.truncated[std::string(context)];
  // A text that cannot begin an id matches nothing; that is no error.
  if (!found.ok() && found.error().code != core::Errc::rejected) search.failed = found.error();
  if (!found.ok() || !found->json) return;
  std::vector<Found> stubs;
  const auto document = core::json::parse(*found->json);
  if (!document.ok() || !core::decode(document->root(), stubs).ok()) return;
  for (auto& stub : stubs)
    ids.push_back(std::move(!stub.id.empty() ? stub.id : !stub.path.empty() ? stub.path : stub.name));
  truncated = !found->next_token.empty();
  search.index = std::max(search.index, found->index);
  search.known_leader = search.known_leader && found->known_leader;
  search.last_contact = std::max(search.last_contact, found->last_contact);
}

void look(const std::shared_ptr<Search>& search, const Context& context) {
  const auto call = search->call.known_as(search->call.asker().identity, context.right);
  auto query = call.query(context.request);
  if (!query.ok()) {
    take(*search, context.name, query.error());
    if (--search->waiting == 0) answer(*search);
    return;
  }
  query->prefix = search->prefix;
  if (query->is<cs::ListRecords>()) call.narrow_to_names(*query, context.right);
  query->per_page = core::limits::kSearchMatchesMax;
  query->min_index = 0;
  search->call.gateway().query(std::move(*query), [search, name = context.name](auto found) {
    take(*search, name, std::move(found));
    if (--search->waiting == 0) answer(*search);
  });
}

std::string unknown_context(const std::string& given) {
  std::string names;
  for (const auto& context : kContexts) names += (names.empty() ? "" : " ") + std::string(context.name);
  return "context must be one of [" + names + "] or 'all' for all contexts; got \"" + given + "\"";
}

}  // namespace

bool may_search(const Asker& asker, std::string_view context, std::string_view ns) {
  const auto* known = find_context(context);
  if (asker.free() || known == kContexts.end()) return true;
  if (known->request.is<cs::ListVariables>()) return asker.identity->rights.has_variable_rule(ns);
  if (known->right == Right::pool_read) return asker.identity->rights.has_pool_rule();
  return may(asker, known->right, ns);
}

core::Status check_search(const Asker& asker, std::string_view context, std::string_view ns) {
  if (may_search(asker, context, ns)) return core::ok_status();
  const auto right = find_context(context)->right;
  return permission_denied(asker, describe(right, right == Right::pool_read ? "*" : ns));
}

core::Status search(const Call& call) {
  TRY(auto body, body_as<Body>(call));
  const bool all = body.context.empty() || body.context == "all";
  std::vector<Context> wanted;
  std::copy_if(kContexts.begin(), kContexts.end(), std::back_inserter(wanted),
               [&](const Context& c) { return all || c.name == body.context; });
  if (wanted.empty()) return core::Error{core::Errc::rejected, unknown_context(body.context)};
  TRY(check_search(call.asker(), body.context, call.ns()));
  auto search = std::make_shared<Search>(Search{.call = call,
                                                .prefix = std::move(body.prefix),
                                                .matches = {},
                                                .truncated = {},
                                                .index = {},
                                                .failed = {}});
  search->waiting = 1;  // so that answers that come at once do not end it early
  std::erase_if(wanted, [&](const Context& c) {
    const bool lists_policies =
        c.request.is<cs::ListScalingPolicies>() && may(call.asker(), Right::list_scaling_policies, call.ns());
    return !lists_policies && !may_search(call.asker(), c.name, call.ns());
  });
  for (const auto& context : wanted) {
    search->matches.try_emplace(std::string(context.name));
    search->truncated.try_emplace(std::string(context.name), false);
    ++search->waiting;
    look(search, context);
  }
  if (--search->waiting == 0) answer(*search);
  return core::ok_status();
}

}  // namespace agent::http
