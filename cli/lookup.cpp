// SPDX-License-Identifier: MPL-2.0
#include "cli/lookup.h"

#include <algorithm>
#include <map>

#include "cli/text/output.h"
#include "core/base/fields.h"
#include "core/base/id.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;

struct Stub {
  std::string id, name, status, client_status;  // client_status: only allocations have it
  std::string ns;
  core::Index created;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Stub::id);
    visit("Name", &Stub::name);
    visit("Status", &Stub::status);
    visit("ClientStatus", &Stub::client_status);
    visit("Namespace", &Stub::ns);
    visit("CreateIndex", &Stub::created);
  }
};

// The server's index of ids works on pairs of hex digits, so an odd last digit is not sent but compared here.
std::string even(const Kind& kind, const std::string& typed) {
  if (kind.path == kJobs.path) return typed;
  const auto digits = typed.size() - static_cast<std::size_t>(std::count(typed.begin(), typed.end(), '-'));
  return digits % 2 == 0 ? typed : typed.substr(0, typed.size() - 1);
}

bool may_be_id(const std::string& typed) {
  return typed.find_first_not_of("0123456789abcdefABCDEF-") == typed.npos;
}

core::Result<std::vector<Stub>> listed(const Api& api, std::string_view path, Api::Parameters parameters) {
  const auto reply = api.get(path, std::move(parameters));
  if (!reply.ok()) return Error{Errc::unavailable, reply.error().detail};
  std::vector<Stub> stubs;
  if (!reply->body.root().is_null()) TRY(core::decode(reply->body.root(), stubs));
  return stubs;
}

// Of the allocations with this name those that have not ended, or else the newest; the newest deployment of
// the job with this name.
core::Result<std::vector<Stub>> named(const Api& api, const Kind& kind, const std::string& name) {
  const std::string member = kind.path == kAllocs.path ? "Name" : "JobID";
  TRY(auto all, listed(api, kind.path, {{"filter", member + " == " + core::to_json(name)}}));
  auto live = all;
  std::erase_if(
      live, [](const Stub& one) { return one.client_status != "pending" && one.client_status != "running"; });
  if (!live.empty() || all.empty()) return live;
  return std::vector{*std::max_element(all.begin(), all.end(),
                                       [](const Stub& a, const Stub& b) { return a.created < b.created; })};
}

core::Result<std::vector<Stub>> matching(const Api& api, const Kind& kind, const std::string& typed) {
  if ((kind.path == kAllocs.path || kind.path == kDeployments.path) && !may_be_id(typed))
    return named(api, kind, typed);
  // Servers search by id prefix only, not by node name: for nodes, get the whole list.
  const bool nodes = kind.path == kNodes.path;
  TRY(auto stubs,
      listed(api, kind.path, nodes ? Api::Parameters{} : Api::Parameters{{"prefix", even(kind, typed)}}));
  // A name such as "db" may also begin another node's id.
  const bool is_name =
      nodes && std::ranges::any_of(stubs, [&](const Stub& stub) { return stub.name == typed; });
  std::erase_if(stubs, [&](const Stub& stub) {
    return is_name ? stub.name != typed && stub.id != typed : !stub.id.starts_with(typed);
  });
  return stubs;
}

}  // namespace

core::Result<std::string> resolve(const Api& api, const Kind& kind, const std::string& typed) {
  // The empty string is a prefix of every id, so it would match if there is only one object.
  if (typed.empty())
    return core::invalid("An empty argument names no " + std::string(kind.noun) +
                         ": is a shell variable not set?");
  const bool names = kind.path == kNodes.path;
  if (kind.path != kJobs.path && core::is_uuid(typed)) return typed;
  if (typed.size() == 1 && kind.path != kJobs.path && !names)
    return Error{Errc::invalid, "Identifier must contain at least two characters."};
  TRY(const auto stubs, matching(api, kind, typed));
  const auto exact =
      std::find_if(stubs.begin(), stubs.end(), [&](const Stub& stub) { return stub.id == typed; });
  if (exact != stubs.end()) return exact->id;
  if (stubs.size() == 1) return stubs.front().id;
  if (stubs.empty())
    return Error{Errc::not_found,
                 "No " + std::string(kind.noun) + "(s) with prefix or id \"" + typed + "\" found"};
  std::vector<Row> rows{{"ID", "Name", "Status"}};
  for (const auto& stub : stubs) rows.push_back({stub.id, stub.name, stub.status + stub.client_status});
  return Error{Errc::conflict, "Prefix matched multiple " + std::string(kind.plural) + "\n\n" +
                                   table(rows, "<none>", {.columns = api.columns(), .may_go = {}})};
}

core::Result<std::string> namespace_of_job(const Api& api, const std::string& typed) {
  TRY(auto stubs, matching(api, kJobs, typed));
  if (std::any_of(stubs.begin(), stubs.end(), [&](const Stub& stub) { return stub.id == typed; }))
    std::erase_if(stubs, [&](const Stub& stub) { return stub.id != typed; });
  if (stubs.size() <= 1) return stubs.empty() ? "default" : stubs.front().ns;
  std::vector<Row> rows{{"ID", "Namespace", "Status"}};
  for (const auto& stub : stubs) rows.push_back({stub.id, stub.ns, stub.status});
  return Error{Errc::conflict, "Prefix matched multiple jobs\n\n" +
                                   table(rows, "<none>", {.columns = api.columns(), .may_go = {}})};
}

core::Result<std::string> own_node(const Api& api) {
  TRY(const auto reply, api.get("/v1/agent/self"));
  std::map<std::string, std::map<std::string, std::string>> stats;
  if (const auto found = reply.body.root().find("stats"); found.present && !found.value.is_null())
    TRY(core::decode(found.value, stats));
  const auto& id = stats["client"]["node_id"];
  if (id.empty()) return Error{Errc::not_found, "The agent at " + api.address() + " is not a client"};
  return id;
}

}  // namespace cli
