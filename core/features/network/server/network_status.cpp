// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/server/network_status.h"

#include <algorithm>

#include "core/features/network/model/reach.h"
#include "core/model/view.h"

namespace core::server {
namespace {

NetworkNode network_node(const model::StateView& view, const model::Node& node,
                         const model::ClusterNetwork& network) {
  using enum NetworkNode::State;
  NetworkNode out;
  const auto peer = model::find_peer(view, node.id);
  static_cast<model::NetworkPeer&>(out) = peer.value_or(model::NetworkPeer{.node = node.id});
  out.name = node.name;
  out.wireguard = node.attributes.find(model::kPeerWireGuardAttribute).value_or("");
  const auto fault = node.attributes.find(model::kPeerFaultAttribute);
  const auto subnet = node.attributes.find(model::kPeerSubnetAttribute);
  const bool inside = model::in_cluster_network(node) && peer && subnet == peer->subnet;
  // Only agents that are root have network modes.
  const bool offers = node.attributes.find(model::kPeerKeyAttribute) || node.attributes.find("network.modes");
  out.state = node.away() ? down : inside ? ready : offers && !fault ? waiting : outside;
  if (!inside || fault) out.reason = model::why_outside_network(node, network);
  for (const auto& other : model::unreachable_from(view, node)) out.unreachable.push_back(other->name);
  for (const auto& lossy : model::lossy_peers_of(view, node)) out.losses[lossy.node->name] = lossy.percent;
  return out;
}

}  // namespace

NetworkStatus network_status(const model::StateView& view) {
  const auto network = model::ClusterNetwork::of(view);
  const auto range = network.active_range();
  if (!range) return {};
  NetworkStatus out{.enabled = true,
                    .range = range->text(),
                    .services = model::service_range(*range).text(),
                    .subnets = model::subnet_count(*range)};
  view.each_node(
      [&](const model::NodePtr& node) { out.nodes.push_back(network_node(view, *node, network)); });
  std::ranges::stable_sort(out.nodes, {}, &NetworkNode::name);
  return out;
}

}  // namespace core::server
