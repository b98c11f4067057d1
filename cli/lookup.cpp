// SPDX-License-Identifier: MPL-2.0
#include "cli/lookup.h"

#include <algorithm>
#include <map>

#include "cli/output.h"
#include "core/base/fields.h"
#include "core/base/id.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;

struct Stub {
  std::string id, name, status, client_status;  // client_status: only allocations have it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Stub::id);
    visit("Name", &Stub::name);
    visit("Status", &Stub::status);
    visit("ClientStatus", &Stub::client_status);
  }
};

// The server's index of ids works on pairs of hex digits, so an odd last digit is not sent but compared here.
std::string even(const Kind& kind, const std::string& typed) {
  if (kind.path == kJobs.path) return typed;
  const auto digits = typed.size() - static_cast<std::size_t>(std::count(typed.begin(), typed.end(), '-'));
  return digits % 2 == 0 ? typed : typed.substr(0, typed.size() - 1);
}

}  // namespace

core::Result<std::string> resolve(const Api& api, const Kind& kind, const std::string& typed) {
  // The empty string is a prefix of every id, so it would match if there is only one object.
  if (typed.empty())
    return core::invalid("An empty word names no " + std::string(kind.noun) + ": is a variable not set?");
  const bool names = kind.path == kNodes.path;
  if (kind.path != kJobs.path && core::is_uuid(typed)) return typed;
  if (typed.size() == 1 && kind.path != kJobs.path && !names)
    return Error{Errc::invalid, "Identifier must contain at least two characters."};
  // Servers search by id prefix only, not by node name: for nodes, get the whole list.
  const auto reply =
      api.get(kind.path, names ? Api::Parameters{} : Api::Parameters{{"prefix", even(kind, typed)}});
  if (!reply.ok()) return Error{Errc::unavailable, reply.error().detail};
  std::vector<Stub> stubs;
  if (!reply->body.root().is_null()) TRY(core::decode(reply->body.root(), stubs));
  std::erase_if(
      stubs, [&](const Stub& stub) { return !stub.id.starts_with(typed) && !(names && stub.name == typed); });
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

core::Result<std::string> own_node(const Api& api) {
  TRY(const auto reply, api.get("/v1/agent/self"));
  std::map<std::string, std::map<std::string, std::string>> stats;
  if (const auto found = reply.body.root().find("stats"); found.present && !found.value.is_null())
    TRY(core::decode(found.value, stats));
  const auto& id = stats["client"]["node_id"];
  if (id.empty()) return Error{Errc::not_found, "The agent at " + api.address() + " is no client"};
  return id;
}

}  // namespace cli
