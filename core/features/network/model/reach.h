// SPDX-License-Identifier: MPL-2.0
// The pairs of nodes that cannot reach each other, as the conditions of nodes tell them.
#pragma once

#include <string>
#include <vector>

#include "core/features/network/model/peer.h"
#include "core/model/node/node.h"

namespace core::model {

// The nodes that `node` names as unreachable, and that are up and in the network.
std::vector<NodePtr> unreachable_from(const StateView& view, const Node& node);
bool names_unreachable(const Node& node, const NodeId& other);
// "a (192.0.2.1, UDP port 4649)".
std::string peer_text(const StateView& view, const Node& node);
// Whether the node has a live allocation in the cluster network.
bool runs_network_groups(const StateView& view, const NodeId& node);

}  // namespace core::model
