// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rank/owned_ports.h"

#include <algorithm>

#include "core/model/cluster/stopping.h"
#include "core/sched/feasible/feasible.h"
#include "core/sched/feature_table.h"

namespace core::sched {
namespace {

std::vector<model::Port> static_ports_of(const model::TaskGroup& group) {
  std::vector<model::Port> out;
  for (const auto& network : group.networks)
    out.insert(out.end(), network.reserved_ports.begin(), network.reserved_ports.end());
  return out;
}

bool holds_tcp_port(const model::Allocation& alloc, std::int64_t number) {
  bool out = false;
  model::each_held_port(alloc, [&](const std::string&, const model::Port& port) {
    out |= port.carries(model::PortProtocol::tcp) && port.value <= number && number <= port.last();
  });
  return out;
}

}  // namespace

bool holds_port_of(const model::Job& owner, const model::Allocation& alloc) {
  for (const auto& group : owner.groups)
    for (const auto& port : static_ports_of(group))
      if (holds_tcp_port(alloc, port.value)) return true;
  return false;
}

// Drivers do not count: a node that has just started may find its container engine later.
OwnedPorts::OwnedPorts(const model::StateView& view, const model::Job& job) {
  if (privileges_of(job).owns_static_ports) return;
  view.each_job_everywhere([&](const model::JobPtr& other) {
    if (!privileges_of(*other).owns_static_ports) return;
    for (const auto& group : other->groups) {
      if (group.count == 0) continue;
      Owner owner{other, {}, static_ports_of(group)};
      for (const auto* constraints : {&other->constraints, &group.constraints})
        for (const auto& one : *constraints)
          if (!is_distinct(one)) owner.constraints.emplace_back(one);
      owners_.push_back(std::move(owner));
    }
  });
  if (owners_.empty()) return;
  view.each_brief_of(key(job), [&](const model::AllocBrief& brief) {
    if (!brief.may_reserve || brief.client_terminal()) return;
    const auto& alloc = brief.read();
    for (const auto& owner : owners_)
      for (const auto& port : owner.ports)
        if (holds_tcp_port(alloc, port.value)) held_.emplace(alloc.node_id, port.value);
  });
}

std::vector<model::Port> OwnedPorts::withheld_on(const model::Node& node) const {
  std::vector<model::Port> out;
  const auto holds = [&](const Predicate& constraint) { return constraint.holds(node); };
  for (const auto& owner : owners_)
    if (in_reach(*owner.job, node) && std::ranges::all_of(owner.constraints, holds))
      for (const auto& port : owner.ports)
        if (!held_.contains({node.id, port.value})) out.push_back(port);
  return out;
}

}  // namespace core::sched
