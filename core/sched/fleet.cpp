// SPDX-License-Identifier: MPL-2.0
#include "core/sched/fleet.h"

#include <utility>

namespace core::sched {

Fleet::Fleet(const model::StateView& view, std::shared_ptr<const Roster> earlier)
    : view_(view),
      roster_(earlier && earlier->is_of(view) ? std::move(earlier) : std::make_shared<const Roster>(view)),
      used_(hosts().size()) {
  view.each_use([&](const NodeId& node, const model::Amount& used) {
    if (const auto host = find(node)) used_[*host] += used;
  });
}

void Fleet::refresh(const model::Plan& plan) {
  for (const auto& stop : plan.stops) refresh(stop.node_id);
  for (const auto& placement : plan.placements) refresh(placement.node_id);
}

void Fleet::refresh(const NodeId& node) {
  if (const auto host = find(node)) used_[*host] = view_.used_on(node);
}

namespace {

template <class Index>
Index index_of(const model::Node& node, const model::StateView& view) {
  Index index(node);
  for (const auto& alloc : view.allocs_on(node.id))
    if (!alloc->terminal()) index.add(*alloc);
  return index;
}

}  // namespace

PortIndex Fleet::ports(HostIndex host) const { return index_of<PortIndex>(*hosts()[host].node, view_); }

HoldIndex Fleet::holds(HostIndex host) const { return index_of<HoldIndex>(*hosts()[host].node, view_); }

}  // namespace core::sched
