// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/lost_volumes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "core/base/limits/lost_machines.h"
#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/split_volumes.h"
#include "core/features/volumes/model/standby.h"
#include "core/model/settings/epochs.h"
#include "core/model/stored_record.h"
#include "core/model/volume/instance_volumes.h"

namespace core::health {
namespace {

constexpr const char* kRestoreLost = "nomad volume restore -lost";

const model::VolumeBackups* backups_of(const model::StateView& view, const model::MadeVolume& volume) {
  return view.get<model::VolumeBackups>(model::volume_backups_key(volume.ns, volume.id).name);
}

std::optional<SpareCopy> newest_backup(const model::StateView& view, const model::MadeVolume& volume) {
  const auto* all = backups_of(view, volume);
  if (all == nullptr) return std::nullopt;
  const auto newest = std::ranges::find(all->backups, volume.id, &model::VolumeBackup::volume);
  if (newest == all->backups.end()) return std::nullopt;
  SpareCopy out{"backup " + newest->id.substr(0, 8), newest->time, kRestoreLost};
  if (all->policy.to.starts_with('/') && (all->seen_on.empty() || all->seen_on == volume.node))
    out.doubt = "lost with the node, unless other machines have its directory";
  return out;
}

// A sentence about the volume, and the command that lets its jobs go on.
std::pair<std::string, std::string> way_out(const model::StateView& view, const model::MadeVolume& volume) {
  const auto node = view.node(volume.node);
  const auto where =
      fmt::format("Volume {} is on {}", volume.name, node ? "node " + node->name : "a node that is gone");
  if (const auto copy = newest_copy(view, volume))
    return {where + ", and its newest copy is " + copy->text() + ". ", copy->command};
  // Restored servers do not know the latest backups.
  if (volume.backup || backups_of(view, volume) != nullptr)
    return {where + "; the servers know no backup of it, but its repository may have one. ", kRestoreLost};
  return {where + ", and has no copy: deleting it gives up its data. ",
          model::volume_command("delete -type host -force", volume.ns, volume.id)};
}

}  // namespace

std::optional<SpareCopy> newest_copy(const model::StateView& view, const model::MadeVolume& volume) {
  auto backup = newest_backup(view, volume);
  const auto* standby = model::usable_standby(view, volume);
  if (standby == nullptr || (backup && !standby->status.current && backup->time.at > standby->status.time.at))
    return backup;
  SpareCopy out{"the snapshot of its standby on " + view.node(standby->node)->name, standby->status.time,
                model::volume_command("failover", volume.ns, standby->members.at(0).id)};
  if (!standby->status.current) return out;
  out.name += ", at most " + format_duration(model::current_within(standby->policy)) + " old";
  out.time = {};
  return out;
}

bool is_unwritten_volume(const model::StateView& view, const model::MadeVolume& volume) {
  const auto node = view.node(volume.node);
  return node && model::may_be_unwritten(volume) &&
         model::is_reported_unwritten(*node, model::Epochs::of(view).current(), volume.id);
}

std::string lost_volumes_remedy(const model::StateView& view, const model::Job& job,
                                const std::vector<const model::TaskGroup*>& groups) {
  if (std::ranges::all_of(groups, [](const auto* group) { return group->volumes.empty(); })) return {};
  std::string out, under_way;
  std::set<std::string> commands;
  std::size_t count = 0;
  view.each<model::MadeVolume>([&](const model::MadeVolume& volume) {
    if (const auto node = view.node(volume.node); volume.ns != job.ns || (node && !node->away())) return;
    if (std::ranges::none_of(groups,
                             [&](const auto* group) { return has_data_in(view, job, *group, volume); }) ||
        is_unwritten_volume(view, volume))
      return;
    if (const auto* standby = model::standby_of(view, volume); standby != nullptr && standby->is_fenced()) {
      under_way = fmt::format("Wait: the failover of {} to node {} is under way.", standby->label(),
                              standby->failover->to);
      return;
    }
    if (++count > limits::kLostVolumesNamedMax) return;
    auto [text, command] = way_out(view, volume);
    out += text;
    commands.insert(std::move(command));
  });
  if (count == 0) return under_way;
  if (count > limits::kLostVolumesNamedMax) out += fmt::format("There are {} such volumes. ", count);
  return fmt::format("{}Bring the machine back. If it is lost, make sure that it is off, and run: {}", out,
                     fmt::join(commands, "; "));
}

}  // namespace core::health
