// SPDX-License-Identifier: MPL-2.0
// Which groups ask for the network mode "cluster", and which nodes offer that mode.
#pragma once

#include <string_view>

#include "core/model/alloc/alloc.h"
#include "core/model/node/node.h"

namespace core::model {

// Null unless the group has mode "cluster".
const NetworkResource* cluster_network_of(const TaskGroup& group);
// Returns the job's block, not the allocation's copy: an in-place update changes only the job.
const NetworkResource* cluster_network_of(const Allocation& alloc);

// "true" on a node that can run groups in the cluster network, and missing on all others.
inline constexpr std::string_view kClusterNetworkAttribute = "network.cluster";
bool in_cluster_network(const Node& node);
// True if the node's agent is root and has nft. The modes "bridge" and "cluster" need both.
bool has_firewall(const Node& node);

}  // namespace core::model
