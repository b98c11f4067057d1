// SPDX-License-Identifier: MPL-2.0
#include "core/sched/fleet/fleet.h"

#include <utility>

#include "core/model/cluster/stopping.h"

namespace core::sched {

Fleet::Fleet(const model::StateView& view, std::shared_ptr<const Roster> earlier)
    : view_(view),
      roster_(earlier && earlier->is_of(view) ? std::move(earlier) : std::make_shared<const Roster>(view)),
      used_(hosts().size()) {
  view.each_use([&](const NodeId& node, const model::Amount& used) {
    if (const auto host = find(node)) used_[*host] += used;
  });
  std::set<HostIndex> stopping;
  view_.each_stopping_node([&](const NodeId& node) {
    if (const auto host = find(node)) stopping.insert(*host);
  });
  for (const auto host : stopping) count_stopping(host);
}

void Fleet::count_stopping(HostIndex host) {
  const auto& node = hosts()[host].node->id;
  with_stopping_.erase(host);
  if (view_.stopping_on(node).empty()) return;
  with_stopping_.insert(host);
  used_[host] = model::occupied(view_.pick_on(node, model::holds_room));
}

model::Amount Fleet::lingering(HostIndex host) const {
  auto out = used_[host];
  return out -= view_.used_on(hosts()[host].node->id);
}

void Fleet::refresh(const model::Plan& plan) {
  std::set<NodeId> nodes;
  for (const auto& stop : plan.stops) nodes.insert(stop.node_id);
  for (const auto& placement : plan.placements) nodes.insert(placement.node_id);
  for (const auto& node : nodes) refresh(node);
}

void Fleet::refresh(const NodeId& node) {
  const auto host = find(node);
  if (!host) return;
  used_[*host] = view_.used_on(node);
  count_stopping(*host);
}

namespace {

template <class Index>
Index index_of(const model::Node& node, const model::StateView& view) {
  Index index(node);
  view.each_brief_on(node.id, [&](const model::AllocBrief& alloc) {
    if (alloc.may_reserve && !alloc.client_terminal()) index.add(alloc.read());
  });
  return index;
}

}  // namespace

PortIndex Fleet::ports(HostIndex host) const { return index_of<PortIndex>(*hosts()[host].node, view_); }

HoldIndex Fleet::holds(HostIndex host) const { return index_of<HoldIndex>(*hosts()[host].node, view_); }

}  // namespace core::sched
