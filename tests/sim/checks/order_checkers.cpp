// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/checks/order_checkers.h"

#include <algorithm>
#include <map>
#include <set>

namespace sim {
namespace {

using core::model::Allocation;

// What the servers gave up with its node may be reported as running when the node returns.
std::vector<core::model::AllocPtr> holders_on(const core::NodeId& node, const core::model::StateView& state) {
  auto allocs = state.allocs_on(node);
  std::set<core::AllocId> preempted;
  for (const auto& alloc : allocs)
    preempted.insert(alloc->preempted_allocations.begin(), alloc->preempted_allocations.end());
  std::erase_if(allocs, [&](const auto& one) {
    return one->client_terminal() || preempted.contains(one->id) || !one->preempted_by->empty() ||
           *one->desired_description == core::model::desired::kLost;
  });
  return allocs;
}

std::string check_held_on(const core::model::Node& node, const core::model::StateView& state) {
  std::map<std::string, std::int64_t> cpu;    // by name, the most of any
  std::map<std::int64_t, std::string> ports;  // -> name
  for (const auto& alloc : holders_on(node.id, state)) {
    cpu[alloc->name] = std::max(cpu[alloc->name], core::model::amount(*alloc).cpu);
    for (const auto& [task, resources] : *alloc->task_resources)
      for (const auto& network : resources.networks)
        for (const auto& port : network.dynamic_ports)
          if (ports.try_emplace(port.value, alloc->name).first->second != alloc->name)
            return alloc->name + " has a port of " + ports[port.value] + ", which has not ended";
  }
  std::int64_t sum = 0;
  for (const auto& [name, most] : cpu) sum += most;
  return sum <= core::model::capacity(node).cpu
             ? ""
             : "the room of a stopping allocation on " + node.name + " was given away";
}

}  // namespace

std::string check_start_order(const Allocation& starting, const core::model::StateView& state) {
  for (const auto& other : state.allocs_of(starting.job_key())) {
    if (other->name != starting.name || other->create_index >= starting.create_index) continue;
    if (!other->server_terminal() || other->client_terminal()) continue;
    if (starting.job->everywhere() && other->node_id != starting.node_id) continue;
    if (const auto node = state.node(other->node_id); node && !node->away())
      return starting.name + " starts while its predecessor on " + node->name + " has not ended";
  }
  return "";
}

std::string check_held(const core::model::StateView& state) {
  std::string breach;
  state.each_node([&](const auto& node) {
    if (breach.empty()) breach = check_held_on(*node, state);
  });
  return breach;
}

}  // namespace sim
