// SPDX-License-Identifier: MPL-2.0
// `cluster remove`: drains a machine, takes its vote, and revokes its certificate.
#include <fmt/format.h>

#include <algorithm>

#include "cli/call.h"
#include "cli/cluster/requests.h"
#include "cli/common/pause.h"
#include "cli/common/progress.h"
#include "cli/contexts.h"

namespace cli::enroll {
namespace {

constexpr core::Duration kRemovalPollInterval = std::chrono::milliseconds(200);
constexpr core::Duration kRevokedWithin =
    std::chrono::milliseconds(1500);  // servers check for revocations once a second

struct MachineRecords {  // the cluster's records of one machine
  std::vector<core::server::ClusterMember> certificates;
  std::vector<NodeStub> nodes;
  std::vector<ServerHealth> servers, other_voters;  // the latter only if they are healthy
  std::size_t voters = 0;
  std::string other_server;  // HTTP address
};

core::Result<MachineRecords> find_machine(const Api& api, const std::string& name) {
  MachineRecords out;
  TRY(const auto servers, server_health(api));
  for (const auto& server : servers) {
    if (server.name == name) out.servers.push_back(server);
    if (server.name == name || !server.voter) continue;
    ++out.voters;
    if (server.healthy) out.other_voters.push_back(server);
  }
  TRY(const auto members, cluster_members(api));
  for (const auto& member : members) {
    if (member.name == name) out.certificates.push_back(member);
    // The token is sent there, and a client chooses its own name.
    if (member.role == core::server::MemberRole::server &&
        std::ranges::count(out.other_voters, member.name, &ServerHealth::name) != 0)
      out.other_server = member.address;
  }
  TRY(out.nodes, decoded<std::vector<NodeStub>>(api.get("/v1/nodes")));
  std::erase_if(out.nodes, [&](const NodeStub& node) { return node.name != name; });
  return out;
}

core::Status drain_node(const Call& call, const NodeStub& node, core::Duration deadline) {
  const auto path = "/v1/node/" + node.id;
  call.say("Draining " + node.name + "...");
  TRY(call.api.put(path + "/drain", fmt::format(R"({{"DrainSpec":{{"Deadline":{}}}}})",
                                                deadline.count() > 0 ? deadline.count() : -1)));
  return poll_progress(kRemovalPollInterval, [&]() -> core::Result<bool> {
    TRY(const auto now, decoded<NodeStub>(call.api.get(path)));
    TRY(const auto running,
        call.api.get(path + "/allocations",
                     {{"filter", R"(ClientStatus == "running" or ClientStatus == "pending")"}}));
    return now.status != "ready" || running.body.root().is_null() || running.body.root().size() == 0;
  });
}

// The rest of this command, and later ones, ask a server that stays.
core::Status ask_another(Call& call, const MachineRecords& records) {
  const auto leaves = [&](const std::string& address) {
    return std::ranges::any_of(records.certificates,
                               [&](const auto& member) { return address == "https://" + member.address; });
  };
  if (records.other_server.empty() || !leaves(call.api.address())) return core::ok_status();
  call.api = call.api.at("https://" + records.other_server);
  const auto path = contexts_path(call.context);
  TRY(auto contexts, read_contexts(path));
  bool changed = false;
  for (auto& [name, context] : contexts.all)
    if (leaves(context.address)) {
      context.address = call.api.address();
      changed = true;
    }
  return changed ? write_contexts(path, contexts) : core::ok_status();
}

core::Status take_vote(const Call& call, const ServerHealth& server, const MachineRecords& records) {
  if (server.leader)
    TRY(call.api.put("/v1/operator/raft/transfer-leadership", "", {{"id", records.other_voters.front().id}}));
  TRY(call.api.remove("/v1/operator/raft/peer", {{"id", server.id}}));
  return core::ok_status();
}

core::Status remove_records(Call& call, const std::string& name, core::Duration deadline) {
  TRY(const auto records, find_machine(call.api, name));
  if (records.certificates.empty() && records.nodes.empty() && records.servers.empty())
    return core::Error{core::Errc::not_found,
                       "no machine has this name; `nomad cluster members` lists the machines"};
  if (!records.servers.empty() && records.other_voters.size() * 2 <= records.voters)
    return core::Error{core::Errc::rejected, "no majority of healthy servers would be left"};
  TRY(ask_another(call, records));
  for (const auto& node : records.nodes)
    if (node.status == "ready") TRY(drain_node(call, node, deadline));
  // The vote goes first: without its certificate, one of two voters could not commit its own removal.
  for (const auto& server : records.servers) TRY(take_vote(call, server, records));
  for (const auto& member : records.certificates) TRY(call.api.remove("/v1/cluster/member/" + member.id));
  // A server that runs asks to be added again until it is refused.
  if (!records.servers.empty()) {
    pause_for(kRevokedWithin);
    TRY(const auto later, find_machine(call.api, name));
    for (const auto& server : later.servers) (void)take_vote(call, server, later);
  }
  for (const auto& node : records.nodes) TRY(call.api.put("/v1/node/" + node.id + "/purge", ""));
  call.say(
      records.certificates.empty()
          ? name + " is removed. It did not join with a ticket, so it comes back unless its agent is stopped."
          : name +
                " is removed, and its certificate is refused. Stop its agent: systemctl disable --now nomad");
  if (std::ranges::count(records.certificates, core::server::MemberRole::server,
                         &core::server::ClusterMember::role) != 0)
    call.say("As a server it has held all keys of the cluster: wipe its disk.");
  return core::ok_status();
}

core::Result<int> remove_machine(Call& call) {
  const auto deadline = core::parse_duration(call.has("deadline") ? call.text("deadline") : "1h");
  if (!deadline.ok()) return call.misused("-deadline must be a duration, like 10m");
  const auto removed = remove_records(call, call.word(0), *deadline);
  if (!removed.ok()) return core::within("Error removing " + call.word(0), removed.error());
  return 0;
}

}  // namespace
}  // namespace cli::enroll

namespace cli {

Commands cluster_remove_commands() {
  return {
      {{"cluster remove",
        "Takes a machine out of the cluster",
        {"name"},
        {option(
            "deadline", "duration",
            "Stop the tasks that have not moved after this duration; 0 stops them at once. Default: 1h.")},
        "Removes a machine from the cluster: drains its node, removes it from the Raft voters if it is a "
        "server, and revokes its certificate. The "
        "command fails if the other servers would have no majority."},
       enroll::remove_machine}};
}

}  // namespace cli
