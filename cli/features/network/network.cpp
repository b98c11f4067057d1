// SPDX-License-Identifier: MPL-2.0
// `network enable`, `disable` and `status`.

#include <format>

#include "cli/common/progress.h"
#include "cli/features/network/switching.h"
#include "core/base/text/join.h"
#include "core/features/network/server/network_status.h"

namespace cli {
namespace {

using core::server::NetworkNode;
using core::server::NetworkStatus;

constexpr const char* kNetworkPath = "/v1/cluster/network";
constexpr core::Duration kNetworkPoll = std::chrono::milliseconds(25),
                         kNodesJoinWithin = std::chrono::seconds(10);
// A node that has not offered to join the network within this time is taken to be unable to, and is not
// waited for.
constexpr core::Duration kNodesOfferWithin = std::chrono::seconds(1);
constexpr std::size_t kOutsidersShown = 20;

core::Result<NetworkStatus> network_in(const Call& call, const char* failing,
                                       const core::Result<Reply>& reply) {
  if (!reply.ok()) return core::within(failing, reply.error());
  return call.shown<NetworkStatus>(failing, reply->body.root());
}

void print_outsiders(const NetworkStatus& status, const std::function<void(const std::string&)>& print) {
  std::size_t count = 0;
  for (const auto& node : status.nodes)
    if (node.state != NetworkNode::State::down && !node.reason.empty() && ++count <= kOutsidersShown)
      print(std::format("node {} is not in the cluster network: {}", node.name, node.reason));
  if (count > kOutsidersShown) print(std::format("neither are {} more nodes", count - kOutsidersShown));
}

core::Result<int> network_enable(Call& call) {
  if (call.has("range") && call.text("range").empty()) return call.misused("-range must not be empty");
  TRY(const auto range, enable_network(call, call.api, call.text("range")));
  call.say("The cluster network is on, with the range " + range +
           ". `nomad network status` shows its nodes.");
  return 0;
}

core::Result<int> network_disable(Call& call) {
  TRY(network_in(call, "Error switching the network off",
                 call.api.put(kNetworkPath, R"({"Enabled":false})")));
  call.say("The cluster network is off.");
  return 0;
}

core::Result<int> show_network(Call& call) {
  const auto reply = call.api.get(kNetworkPath);
  TRY(const auto status, network_in(call, "Error querying the network", reply));
  if (call.as_data()) return call.show_data(reply->body.root());
  if (!status.enabled) {
    call.say("The cluster network is off. `nomad network enable` switches it on.");
    return 0;
  }
  call.out(call.key_values({{"Range", std::format("{} (subnets for {} nodes)", status.range, status.subnets)},
                            {"Service Addresses", status.services}}));
  std::vector<Row> rows{{"Node", "State", "Subnet", "Endpoints", "WireGuard", "MTU", "Cannot Reach"}};
  for (const auto& node : status.nodes)
    rows.push_back(
        {node.name, std::string(core::to_word(node.state)), node.subnet,
         std::format("{}{}", core::join(node.endpoints, ","),
                     node.seen.empty() ? "" : " behind " + node.seen.substr(0, node.seen.rfind(':'))),
         node.wireguard, node.mtu == 0 ? "" : std::to_string(node.mtu), core::join(node.unreachable, ",")});
  if (!status.nodes.empty()) call.out("\n" + call.table(std::move(rows)));
  print_outsiders(status, [&](const std::string& line) { call.say("Note: " + line); });
  for (const auto& node : status.nodes)
    for (const auto& [other, percent] : node.losses)
      call.say(std::format("Warning: node {} loses packets to {}: about {} % of its probes get no answer",
                           node.name, other, percent));
  return 0;
}

}  // namespace

core::Result<std::string> enable_network(const Call& call, const Api& api, const std::string& range) {
  constexpr const char* kFailing = "Error switching the network on";
  TRY(auto status,
      network_in(call, kFailing,
                 api.put(kNetworkPath, R"({"Enabled":true,"Range":)" + core::to_json(range) + "}")));
  const auto began = call.context.now();
  TRY(poll_progress(kNetworkPoll * (1 + std::ssize(status.nodes) / 10), [&]() -> core::Result<bool> {
    TRY(status, network_in(call, "Error querying the network", api.get(kNetworkPath)));
    const auto waited = call.context.now() - began;
    return waited >= kNodesJoinWithin || std::ranges::none_of(status.nodes, [&](const NetworkNode& node) {
             return node.state == NetworkNode::State::waiting ||
                    (node.state == NetworkNode::State::outside && node.key.empty() &&
                     waited < kNodesOfferWithin);
           });
  }));
  print_outsiders(status, [&](const std::string& line) { call.err("Warning: " + line); });
  return status.range;
}

Commands network_commands() {
  return {
      {{"network enable",
        "Switches the cluster network on",
        {},
        {option("range", "cidr",
                "The IPv4 range for the addresses of tasks and services. Default: the first of some private "
                "ranges that is free.")},
        "Switches on the network that groups with mode = \"cluster\" join. Nodes connect to each other with "
        "WireGuard, on the UDP port of ports.wireguard, by default 4649. The command checks the range "
        "against the server's routes, and names the nodes that cannot take part. The range can change only "
        "while no job uses the network."},
       network_enable},
      {{"network disable",
        "Switches the cluster network off",
        {},
        {},
        "Switches the cluster network off. Nodes remove their tunnels. It is refused while a job uses the "
        "network."},
       network_disable},
      {{"network status",
        "Shows the cluster network and its nodes",
        {},
        {kJson, kTemplate},
        "Shows the range of the cluster network, and for each node its subnet, the addresses at which other "
        "nodes try it, and the nodes that it cannot reach."},
       show_network}};
}

}  // namespace cli
