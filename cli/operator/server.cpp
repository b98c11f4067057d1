// SPDX-License-Identifier: MPL-2.0
#include <algorithm>
#include <set>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/web_page.h"
#include "core/model/job/job.h"

namespace cli {
namespace {

struct Member {
  std::string name, addr, status;
  std::int64_t port = 0, protocol = 0;
  std::map<std::string, std::string> tags;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Member::name);
    visit("Addr", &Member::addr);
    visit("Port", &Member::port);
    visit("Status", &Member::status);
    visit("ProtocolCur", &Member::protocol);
    visit("Tags", &Member::tags);
  }
  std::string tag(const char* key) const {
    const auto it = tags.find(key);
    return it == tags.end() ? "" : it->second;
  }
};

// The members: a plain list, or since 1.0 an object that contains it.
core::json::Value list_in(core::json::Value answer) {
  return answer.kind() == core::json::Kind::object ? answer.find("Members").value : answer;
}

core::Result<std::vector<Member>> members_of(const Call& call, std::string_view failing, const Reply& reply) {
  TRY(auto members, call.shown<std::vector<Member>>(failing, list_in(reply.body.root())));
  std::sort(members.begin(), members.end(), [](const Member& a, const Member& b) { return a.name < b.name; });
  return members;
}

std::string tag_list(const Member& member, const char* separator) {
  std::string out;
  for (const auto& [key, value] : member.tags) out += (out.empty() ? "" : separator) + key + "=" + value;
  return out;
}

struct Joined {
  std::int64_t count = 0;
  std::string error;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("num_joined", &Joined::count);
    visit("error", &Joined::error);
  }
};

struct Leaders {
  std::map<std::string, std::string> rpc;  // by region: the leader's RPC address
  std::vector<std::string> errors;         // of regions that could not be queried
};

Leaders leaders(const Api& api, const std::vector<Member>& members) {
  Leaders out;
  std::set<std::string> regions;
  for (const auto& member : members)
    if (member.status != "left") regions.insert(member.tag("region"));
  for (const auto& region : regions) {
    const auto reply = api.get("/v1/status/leader", {{"region", region}});
    if (!reply.ok())
      out.errors.push_back("Region \"" + region + "\": " + reply.error().detail);
    else if (reply->body.root().kind() == core::json::Kind::string)
      out.rpc[region] = reply->body.root().string();
  }
  return out;
}

core::Result<int> show_members(const Call& call, const std::vector<Member>& members) {
  if (call.old) {
    std::vector<Row> rows{{"Name", "Addr", "Port", "Status", "Proto", "Build", "DC", "Region"}};
    for (const auto& m : members)
      rows.push_back({m.name, m.addr, std::to_string(m.port), m.status, std::to_string(m.protocol),
                      m.tag("build"), m.tag("dc"), m.tag("region")});
    call.out(table(rows, ""));
    return 0;
  }
  const auto leading = leaders(call.api, members);
  std::vector<Row> rows{{"Name", "Address", "Port", "Status", "Leader", "Protocol", "Build", "Datacenter",
                         "Region", "Release"}};
  for (const auto& m : members) {
    const auto leader = leading.rpc.find(m.tag("region"));
    const bool leads = leader != leading.rpc.end() && leader->second == m.addr + ":" + m.tag("port");
    rows.push_back({m.name, m.addr, std::to_string(m.port), m.status, leads ? "true" : "false",
                    std::to_string(m.protocol), m.tag("build"), m.tag("dc"), m.tag("region"),
                    m.tag("release")});
  }
  call.out(call.table(rows, {"Protocol", "Region", "Build", "Port"}, ""));
  if (leading.errors.empty()) return 0;
  call.out("");
  return core::Error{core::Errc::rejected,
                     "Error determining leaders: " + core::model::multi_error(leading.errors)};
}

core::Result<int> members(Call& call) {
  constexpr auto kFailing = "Error querying servers";
  offer_page(call, "servers");
  TRY(const auto reply, call.get(kFailing, "/v1/agent/members"));
  if (call.as_data()) return call.show_data(list_in(reply.body.root()));
  TRY(const auto members, members_of(call, kFailing, reply));
  if (!call.has("detailed")) return show_members(call, members);
  std::vector<Row> rows{{"Name", call.old ? "Addr" : "Address", "Port", "Tags"}};
  const char* const separator = call.columns() > 0 ? ", " : ",";  // lines are wrapped at spaces
  for (const auto& m : members)
    rows.push_back({m.name, m.addr, std::to_string(m.port), tag_list(m, separator)});
  call.out(call.table(rows, {}, ""));
  return 0;
}

core::Result<int> join(Call& call) {
  const std::string failing = "Error joining";
  Api::Parameters addresses;
  for (const auto& word : call.words) addresses.emplace_back("address", word);
  TRY(const auto reply, call.put(failing + ": failed joining", "/v1/agent/join", "", std::move(addresses)));
  TRY(const auto joined, call.shown<Joined>(failing, reply.body.root()));
  if (!joined.error.empty())
    return core::Error{core::Errc::rejected, failing + ": failed joining: " + joined.error};
  call.out("Joined " + std::to_string(joined.count) + " servers successfully");
  return 0;
}

core::Result<int> force_leave(Call& call) {
  const auto name = call.word(0);
  Api::Parameters which{{"node", name}};
  if (call.has("prune")) which.emplace_back("prune", "true");
  // Like Nomad, the agent accepts unknown names, so warn about a possible typing error. The list is read
  // first, since -prune removes the name from it.
  const auto reply = call.api.get("/v1/agent/members");
  TRY(call.put("Error force-leaving server " + name, "/v1/agent/force-leave", "", std::move(which)));
  if (!reply.ok()) return 0;
  const auto known = members_of(call, "", *reply);
  if (known.ok() &&
      std::none_of(known->begin(), known->end(), [&](const Member& member) { return member.name == name; }))
    call.err("Warning: no server is named \"" + name + "\"; nomad server-members lists their names");
  return 0;
}

}  // namespace

Commands server_commands() {
  return {
      {{"server force-leave",
        "Marks a failed server as left",
        {"node"},
        {flag("prune",
              "Remove the server from the member list at once, instead of listing it as left for a day.")},
        "Forces a failed server into the state \"left\". Name the server as <node>.<region>.",
        {"server-force-leave"}},
       force_leave},
      {{"server join",
        "Joins a server to a cluster",
        {"address..."},
        {},
        "Joins the server to a cluster; the address of one member is enough.",
        {"server-join"}},
       join},
      {{"server members",
        "Lists the servers",
        {},
        {flag("detailed", "Show each member's tags."), kVerbose, kUi, kJson, kTemplate},
        "Lists the servers that the agent knows.",
        {"server-members"}},
       members}};
}

}  // namespace cli
