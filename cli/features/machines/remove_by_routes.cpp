// SPDX-License-Identifier: MPL-2.0
#include "cli/features/machines/remove_by_routes.h"

#include <format>

#include "cli/common/progress.h"
#include "cli/features/machines/requests.h"
#include "core/features/machines/removal/steps.h"

namespace cli::enroll {
namespace {

using core::server::RemovalFacts;
using core::server::RemovalStep;

constexpr core::Duration kRouteStepInterval = std::chrono::milliseconds(200);
// Servers of 0.3 look for revocations once a second. Until then a running machine can add itself again.
constexpr int kRoundsUntilRefused = 8;
// Leadership transfers are retried, because a leader aborts one if its successor is a second late.
constexpr int kTransfersTried = 5;

// The status is 429 while a server is unhealthy.
core::Result<std::vector<core::server::ServerHealth>> raft_servers(const Api& api) {
  TRY(const auto response, api.raw(net::http::Method::get, "/v1/operator/autopilot/health", "", {}));
  if (response.status != 200 && response.status != 429)
    return core::Error{core::Errc::rejected, response.body.text()};
  TRY(auto health, core::from_json<core::server::ClusterHealth>(response.body.text()));
  return std::move(health.servers);
}

struct DrainingNode {
  std::string status, eligibility;
  std::optional<core::model::DrainStrategy> drain;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Status", &DrainingNode::status);
    visit("SchedulingEligibility", &DrainingNode::eligibility);
    visit("DrainStrategy", &DrainingNode::drain);
  }
};

core::Result<RemovalFacts::Node> node_by_routes(const Api& api, const core::NodeId& id) {
  using enum RemovalFacts::Node;
  if (id.empty()) return gone;
  const auto node = decoded<DrainingNode>(api.get("/v1/node/" + path_id(id.text)));
  if (!node.ok() && node.error().code == core::Errc::not_found) return gone;
  if (!node.ok()) return node.error();
  if (node->eligibility == "eligible") return eligible;
  if (node->status == "down" || node->status == "disconnected") return drained;
  if (node->drain) return draining;
  TRY(const auto running, api.get("/v1/node/" + path_id(id.text) + "/allocations",
                                  {{"filter", R"(ClientStatus == "running" or ClientStatus == "pending")"}}));
  return running.body.root().is_null() || running.body.root().size() == 0 ? drained : busy;
}

// plan_removal() has checked the majority.
core::Result<RemovalFacts::Server> server_by_routes(const Api& api, const core::ServerId& id) {
  using enum RemovalFacts::Server;
  if (id.empty()) return gone;
  TRY(const auto servers, raft_servers(api));
  const auto at = std::ranges::find(servers, id, &core::server::ServerHealth::id);
  return at == servers.end() ? gone : at->leader ? leader : dispensable;
}

// A node that is gone needs nothing more.
core::Status put_to_node(const Api& api, const core::NodeId& node, const char* action, std::string body) {
  if (node.empty()) return core::ok_status();
  const auto answer = api.put("/v1/node/" + path_id(node.text) + action, std::move(body));
  if (answer.ok()) return core::ok_status();
  TRY(const auto left, node_by_routes(api, node));
  return left == RemovalFacts::Node::gone ? core::ok_status() : answer.error();
}

}  // namespace

core::Result<core::server::RemovalPlan> plan_by_routes(const Api& api, const std::string& machine) {
  core::server::Inventory inventory;
  TRY(inventory.servers, raft_servers(api));
  TRY(inventory.members, cluster_members(api));
  TRY(inventory.nodes, decoded<std::vector<core::server::ListedNode>>(api.get("/v1/nodes")));
  return core::server::plan_removal(inventory, machine);
}

core::Status remove_by_routes(const Api& api, const core::model::MachineIds& machine, core::Duration deadline,
                              const std::function<core::Status()>& may_detach) {
  const auto drain = [&] {
    return put_to_node(api, machine.node, "/drain",
                       std::format(R"({{"DrainSpec":{{"Deadline":{}}}}})", deadline.count()));
  };
  TRY(drain());
  auto stage = core::model::RemovalStage::draining;
  bool certified = !machine.member.empty();
  int rounds_left = certified ? kRoundsUntilRefused : 0;
  int transfers_left = kTransfersTried;
  return poll_progress(kRouteStepInterval, [&]() -> core::Result<bool> {
    RemovalFacts facts{.certified = certified};
    TRY(facts.node, node_by_routes(api, machine.node));
    TRY(facts.server, server_by_routes(api, machine.server));
    switch (core::server::next_removal_step(stage, facts)) {
      case RemovalStep::wait:
        break;
      case RemovalStep::drain:
        TRY(drain());
        break;
      case RemovalStep::cancel:
      case RemovalStep::abandon:
      case RemovalStep::refuse:  // of these three, only `cancel` can occur here
        return core::Error{core::Errc::conflict, core::server::kRemovalCancelled};
      case RemovalStep::detach: {
        TRY(may_detach());
        stage = core::model::RemovalStage::detaching;
        break;
      }
      case RemovalStep::hand_over: {
        TRY(const auto servers, raft_servers(api));
        const auto next = std::ranges::find_if(
            servers, [](const auto& server) { return server.voter && server.healthy && !server.leader; });
        if (next == servers.end()) break;
        const auto handed = api.put("/v1/operator/raft/transfer-leadership", "", {{"id", next->id.text}});
        if (!handed.ok() && --transfers_left == 0) return handed.error();
        break;
      }
      case RemovalStep::take_vote: {
        TRY(api.remove("/v1/operator/raft/peer", {{"id", machine.server.text}}));
        if (machine.member.empty()) TRY(put_to_node(api, machine.node, "/purge", ""));
        return machine.member.empty();  // without a certificate to revoke, a running server adds itself again
      }
      case RemovalStep::revoke: {
        TRY(api.remove("/v1/cluster/member/" + path_id(machine.member)));
        certified = false;
        break;
      }
      case RemovalStep::purge: {
        if (rounds_left-- > 0) break;
        TRY(put_to_node(api, machine.node, "/purge", ""));
        return true;
      }
    }
    return false;
  });
}

}  // namespace cli::enroll
