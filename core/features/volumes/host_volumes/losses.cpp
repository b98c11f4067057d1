// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/host_volumes/losses.h"

#include <algorithm>

#include <map>
#include "core/features/volumes/model/copy_list.h"
#include "core/features/volumes/model/lost_volumes.h"
#include "core/features/volumes/model/standby.h"

namespace core::server {
namespace {

JobLoss& loss_of(const model::JobKey& job, Losses& out) {
  const auto found = std::ranges::find(out.jobs, job, &JobLoss::job);
  return found != out.jobs.end() ? *found : out.jobs.emplace_back(JobLoss{job});
}

void add_ended_leases(const model::StateView& view, const std::set<NodeId>& nodes, Losses& out) {
  view.each<model::VolumeStandby>([&](const model::VolumeStandby& standby) {
    if (!standby.depends_on_standby || !nodes.contains(standby.node) || nodes.contains(standby.primary))
      return;
    for (const auto& member : standby.members)
      if (const auto volume = model::find_dynamic_host_volume(view, standby.ns, member.id))
        for (const auto& alloc : model::volume_users(view, *volume))
          if (auto& fenced = loss_of(alloc->job_key(), out).fenced;
              std::ranges::count(fenced, alloc->task_group) == 0)
            fenced.push_back(alloc->task_group);
  });
}

// Only the members of one standby are copied at one moment.
void add_mixed_moments(const model::StateView& view, const model::StateView& after,
                       const std::set<NodeId>& nodes, Losses& out) {
  std::map<model::JobKey, std::set<std::string>> moments;
  view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
    if (!nodes.contains(volume.node) || !view.job({volume.ns, volume.created_by}) ||
        (!volume.backup && model::standby_of(view, volume) == nullptr))
      return;
    const auto copies = model::spare_copies_of(after, volume);
    const auto* standby = model::standby_of(view, volume);
    if (!copies.empty())
      moments[{volume.ns, volume.created_by}].insert(
          standby != nullptr && copies.front().kind == model::CopyKind::standby ? standby->id : volume.id);
  });
  for (const auto& [job, sources] : moments)
    if (sources.size() > 1) loss_of(job, out).mixes_moments = true;
}

// While a volume's node is down or gone, the loss of its standby is the loss of its data.
void add_losses_of_standbys(const model::StateView& before, const model::StateView& after,
                            const std::set<NodeId>& nodes, Losses& out) {
  before.each<model::VolumeStandby>([&](const model::VolumeStandby& standby) {
    const auto primary = before.node(standby.primary);
    if (!nodes.contains(standby.node) || !model::copied_part(standby).has_copy() ||
        nodes.contains(standby.primary) || (primary && !primary->away()))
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
  add_ended_leases(view, nodes, out);
  add_mixed_moments(view, after, nodes, out);
  view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
    if (nodes.contains(volume.node) && !volume.host_path.empty() &&
        volume.state != model::DynamicHostVolumeState::deleting && !health::is_unwritten_volume(view, volume))
      out.volumes.push_back({volume.ns, volume.name, health::newest_copy(after, volume), volume.pinned});
  });
  add_losses_of_standbys(view, after, nodes, out);
}

}  // namespace core::server
