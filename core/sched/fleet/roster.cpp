// SPDX-License-Identifier: MPL-2.0
#include "core/sched/fleet/roster.h"

#include <bit>

namespace core::sched {

std::uint32_t Roster::Names::intern(const std::string& name) {
  const auto [at, added] = index.try_emplace(name, static_cast<std::uint32_t>(names.size()));
  if (added) names.push_back(name);
  return at->second;
}

std::uint32_t Roster::computed_class(const model::Node& node) {
  if (!node.computed_class.empty()) return classes_.intern(node.computed_class);
  classes_.names.emplace_back();
  return static_cast<std::uint32_t>(classes_.names.size() - 1);
}

Roster::Roster(const model::StateView& view)
    : source_(view.nodes_identity()), slots_(std::bit_ceil(2 * view.node_count() + 1)) {
  hosts_.reserve(view.node_count());
  view.each_node([&](const model::NodePtr& node) {
    slots_[slot_of(node->id)] = static_cast<HostIndex>(hosts_.size());
    hosts_.push_back({.node = node,
                      .capacity = model::capacity(*node),
                      .computed_class = computed_class(*node),
                      .node_class = node_classes_.intern(node->node_class),
                      .datacenter = datacenters_.intern(node->datacenter),
                      .pool = pools_.intern(node->node_pool),
                      .takes_work = node->takes_work(),
                      .away = node->away()});
  });
}

// The slot that has the id, or the free one where it belongs.
std::size_t Roster::slot_of(const NodeId& id) const {
  const auto mask = slots_.size() - 1;
  auto slot = std::hash<NodeId>()(id) & mask;
  while (slots_[slot] && hosts_[*slots_[slot]].node->id != id) slot = (slot + 1) & mask;
  return slot;
}

std::optional<HostIndex> Roster::find(const NodeId& id) const { return slots_[slot_of(id)]; }

}  // namespace core::sched
