// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/lost_volumes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "core/base/limits/lost_machines.h"
#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/shrunken_backups.h"
#include "core/features/volumes/model/split_volumes.h"
#include "core/features/volumes/model/standby.h"
#include "core/model/settings/epochs.h"
#include "core/model/stored_record.h"
#include "core/model/volume/instance_volumes.h"

namespace core::health {
namespace {

constexpr const char* kRestoreLost = "nomad volume restore -lost";

const model::VolumeBackups* backups_of(const model::StateView& view, const model::DynamicHostVolume& volume) {
  return view.get<model::VolumeBackups>(model::volume_backups_key(volume.ns, volume.id).name);
}

std::optional<SpareCopy> newest_backup(const model::StateView& view, const model::DynamicHostVolume& volume) {
  const auto* all = backups_of(view, volume);
  if (all == nullptr) return std::nullopt;
  // As a restore chooses.
  auto newest = std::ranges::find_if(
      all->backups, [&](const auto& one) { return one.volume == volume.id && one.bytes > 0; });
  if (newest == all->backups.end())
    newest = std::ranges::find(all->backups, volume.id, &model::VolumeBackup::volume);
  if (newest == all->backups.end()) return std::nullopt;
  SpareCopy out{"backup " + newest->id.substr(0, 8), newest->time, kRestoreLost};
  if (all->policy.to.starts_with('/') && (all->seen_on.empty() || all->seen_on == volume.node))
    out.doubt = "lost with the node, unless other machines have its directory";
  if (const auto shrink = model::shrink_before(*all, *newest)) {
    out.doubt = shrink->text() + (out.doubt.empty() ? "" : "; " + out.doubt);
    if (shrink->drastic)
      out.command = model::volume_command("restore", volume.ns, volume.id) + " BACKUP NODE";
  }
  return out;
}

// Null unless the standby has a copy.
model::NodePtr standby_holder(const model::StateView& view, const model::VolumeStandby* standby) {
  return standby != nullptr && standby->has_copy() ? view.node(standby->node) : nullptr;
}

// A standby that was current stays so in the servers' state while its node is down.
bool is_newer_than_standby(const SpareCopy& backup, const model::StandbyStatus& status,
                           const model::Node& holder) {
  if (!status.current) return backup.time.at > status.time.at;
  return holder.away() && backup.time.at > holder.status_updated_at;
}

// A sentence about what is left if the standby's node stays down.
std::string without_standby(const model::StateView& view, const model::DynamicHostVolume& volume,
                            const model::Node& holder) {
  const auto lost = "If " + holder.name + " is lost too, ";
  if (const auto backup = newest_backup(view, volume))
    return lost + "there is " + backup->text() + ", which `" + backup->command + "` brings back. ";
  if (volume.backup) return lost + "`" + kRestoreLost + "` looks for a backup. ";
  return lost + "remove it from the cluster, and ask again. ";
}

// A sentence about the volume, and the command that lets its jobs go on.
std::pair<std::string, std::string> way_out(const model::StateView& view,
                                            const model::DynamicHostVolume& volume) {
  const auto node = view.node(volume.node);
  const auto where =
      fmt::format("Volume {} is on {}", volume.name, node ? "node " + node->name : "a node that is gone");
  if (const auto copy = newest_copy(view, volume)) {
    auto text = where + ", and its newest copy is " + copy->text() + ". ";
    const auto* standby = model::standby_of(view, volume);
    if (const auto holder = standby_holder(view, standby); holder && holder->away())
      if (const auto backup = newest_backup(view, volume);
          !backup || !is_newer_than_standby(*backup, standby->status, *holder))
        text += without_standby(view, volume, *holder);
    return {std::move(text), copy->command};
  }
  // Restored servers do not know the latest backups.
  if (volume.backup || backups_of(view, volume) != nullptr)
    return {where + "; the servers know no backup of it, but its repository may have one. ", kRestoreLost};
  return {where + ", and has no copy: deleting it gives up its data. ",
          model::volume_command("delete -type host -force", volume.ns, volume.id)};
}

}  // namespace

std::optional<SpareCopy> newest_copy(const model::StateView& view, const model::DynamicHostVolume& volume) {
  auto backup = newest_backup(view, volume);
  const auto* standby = model::standby_of(view, volume);
  const auto holder = standby_holder(view, standby);
  if (!holder || (backup && is_newer_than_standby(*backup, standby->status, *holder))) return backup;
  SpareCopy out{"the snapshot of its standby on " + holder->name, standby->status.time,
                model::volume_command("failover", volume.ns, standby->members.at(0).id)};
  if (holder->away()) out.doubt = "that node is down: bring " + holder->name + " back first";
  if (!standby->status.current) return out;
  if (!holder->away())
    out.name += ", at most " + format_duration(model::current_within(standby->policy)) + " old";
  out.time = {};
  return out;
}

bool is_unwritten_volume(const model::StateView& view, const model::DynamicHostVolume& volume) {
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
  view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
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
  return fmt::format(
      "{}Bring the volume's machine back. If it is lost, make sure that it is off, and run: {}", out,
      fmt::join(commands, "; "));
}

}  // namespace core::health
