// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/host_volumes/losses.h"

#include <algorithm>

#include "core/features/volumes/model/lost_volumes.h"
#include "core/features/volumes/model/standby.h"

namespace core::server {
namespace {

// True if the group fails over automatically when `nodes` are lost. Feasibility is not checked again: a
// standby without an obstacle can run its groups.
bool fails_over(const model::StateView& view, const model::Job& job, const std::string& name,
                const std::set<NodeId>& nodes) {
  const auto* group = job.group(name);
  bool found = false;
  view.each<model::VolumeStandby>([&](const model::VolumeStandby& standby) {
    found |= group != nullptr && standby.ns == job.ns && nodes.contains(standby.primary) &&
             !nodes.contains(standby.node) && standby.policy.failover && standby.obstacle.empty() &&
             standby.status.current && model::is_usable(view, standby) &&
             std::ranges::any_of(standby.members,
                                 [&](const auto& one) { return model::asks_for_volume(*group, one.name); });
  });
  return found;
}

// While a volume's node is down or gone, the loss of its standby is the loss of its data.
void add_losses_of_standbys(const model::StateView& before, const model::StateView& after,
                            const std::set<NodeId>& nodes, Losses& out) {
  before.each<model::VolumeStandby>([&](const model::VolumeStandby& standby) {
    const auto primary = before.node(standby.primary);
    if (!nodes.contains(standby.node) || !standby.has_copy() || nodes.contains(standby.primary) ||
        (primary && !primary->away()))
      return;
    for (const auto& member : standby.members)
      if (const auto volume = model::find_dynamic_host_volume(before, standby.ns, member.id);
          volume && volume->node == standby.primary &&
          volume->state != model::DynamicHostVolumeState::deleting)
        out.volumes.push_back({volume->ns, volume->name, health::newest_copy(after, *volume)});
  });
}

}  // namespace

void add_volume_losses(const model::StateView& view, const model::StateView& after,
                       const std::set<NodeId>& nodes, Losses& out) {
  for (auto& loss : out.jobs) {
    const auto job = view.job(loss.job);
    for (auto& group : std::exchange(loss.stopped, {}))
      (fails_over(view, *job, group, nodes) ? loss.interrupted : loss.stopped).push_back(std::move(group));
    std::ranges::sort(loss.interrupted);
  }
  view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
    if (nodes.contains(volume.node) && !volume.host_path.empty() &&
        volume.state != model::DynamicHostVolumeState::deleting && !health::is_unwritten_volume(view, volume))
      out.volumes.push_back({volume.ns, volume.name, health::newest_copy(after, volume), volume.pinned});
  });
  add_losses_of_standbys(view, after, nodes, out);
}

}  // namespace core::server
