// SPDX-License-Identifier: MPL-2.0
#include "core/model/network/checked_ports.h"

#include <algorithm>

#include "core/model/job/properties.h"

namespace core::model {
namespace {

bool runs_in_host_network(const TaskGroup* group) {
  return group != nullptr && group->count != 0 &&
         std::ranges::all_of(group->networks, &NetworkResource::is_host);
}

}  // namespace

std::vector<Port> checked_ports(const Job* before, const Job& next, const TaskGroup& group) {
  // The update of such a job prefers the node that has the ports. Other jobs may get any node.
  if (!properties_of(next).awaits_reboot || group.networks.empty() || !group.networks.front().in_cluster())
    return {};
  const auto leaves_host = [&](const TaskGroup& old) {
    return runs_in_host_network(&old) && !runs_in_host_network(next.group(old.name));
  };
  if (before != nullptr && std::ranges::any_of(before->groups, leaves_host)) return {};
  auto out = group.networks.front().reserved_ports;
  std::erase_if(out, [](const Port& port) { return port.host_ip.empty(); });  // the scheduler chooses it
  return out;
}

}  // namespace core::model
