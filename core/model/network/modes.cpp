// SPDX-License-Identifier: MPL-2.0
#include "core/model/network/modes.h"

namespace core::model {

const NetworkResource* cluster_network_of(const TaskGroup& group) {
  return !group.networks.empty() && group.networks.front().in_cluster() ? &group.networks.front() : nullptr;
}

const NetworkResource* cluster_network_of(const Allocation& alloc) {
  if (!alloc.job || alloc.shared->networks.empty() || !alloc.shared->networks.front().in_cluster())
    return nullptr;
  const auto* group = alloc.job->group(alloc.task_group);
  return group == nullptr ? nullptr : cluster_network_of(*group);
}

bool in_cluster_network(const Node& node) { return node.attributes.find(kClusterNetworkAttribute) == "true"; }

bool has_firewall(const Node& node) {
  return node.attributes.find("network.modes").value_or("").find("bridge") != std::string::npos;
}

}  // namespace core::model
