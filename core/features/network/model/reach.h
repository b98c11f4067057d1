// SPDX-License-Identifier: MPL-2.0
// The pairs of nodes that cannot reach each other or lose packets, as the nodes report them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/features/network/model/peer.h"
#include "core/model/node/node.h"

namespace core::model {

// The nodes that `node` names as unreachable, and that are up and in the network.
std::vector<NodePtr> unreachable_from(const StateView& view, const Node& node);
bool names_unreachable(const Node& node, const NodeId& other);
// The nodes to which this one loses packets, as "ID=PERCENT" with commas between them.
inline constexpr std::string_view kPeerLossesAttribute = "unique.network.cluster.losses";
std::string losses_text(const std::map<NodeId, int>& percents);
struct LossyPeer {
  NodePtr node;
  int percent = 0;  // of the probes, there and back
};
// Those that are up and in the network.
std::vector<LossyPeer> lossy_peers_of(const StateView& view, const Node& node);
// "a (192.0.2.1, UDP port 4649)".
std::string peer_text(const StateView& view, const Node& node);
// Whether the node has a live allocation in the cluster network.
bool runs_network_groups(const StateView& view, const NodeId& node);

}  // namespace core::model
