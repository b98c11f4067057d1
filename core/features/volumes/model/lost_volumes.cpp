// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/lost_volumes.h"

#include <algorithm>
#include <format>
#include <set>

#include "core/base/limits/lost_machines.h"
#include "core/base/text/join.h"
#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/copy_list.h"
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

SpareCopy as_spare(const model::VolumeCopy& copy) { return {copy.name, copy.time, copy.command, copy.doubt}; }

// A sentence about what is left if the node of the first copy stays down.
std::string without_first(const std::vector<model::VolumeCopy>& copies,
                          const model::DynamicHostVolume& volume) {
  const auto lost = "If " + copies.front().place + " is lost too, ";
  for (const auto& other : copies)
    if (other.node != copies.front().node)
      return lost + "there is " + as_spare(other).text() + ", which `" + other.command + "` brings back. ";
  if (volume.backup) return lost + "`" + kRestoreLost + "` looks for a backup. ";
  return lost + "remove it from the cluster, and ask again. ";
}

// A sentence about the volume, and the command that lets its jobs go on.
std::pair<std::string, std::string> way_out(const model::StateView& view,
                                            const model::DynamicHostVolume& volume) {
  const auto node = view.node(volume.node);
  const auto where =
      std::format("Volume {} is on {}", volume.name, node ? "node " + node->name : "a node that is gone");
  if (const auto copies = model::spare_copies_of(view, volume); !copies.empty()) {
    auto text = where + ", and its newest copy is " + as_spare(copies.front()).text() + ". ";
    if (const auto holder = view.node(copies.front().node); holder && holder->away())
      text += without_first(copies, volume);
    return {std::move(text), copies.front().command};
  }
  // Restored servers do not know the latest backups.
  if (volume.backup || backups_of(view, volume) != nullptr)
    return {where + "; the servers know no backup of it, but its repository may have one. ", kRestoreLost};
  return {where + ", and has no copy: deleting it gives up its data. ",
          model::volume_command("delete -type host -force", volume.ns, volume.id)};
}

}  // namespace

std::optional<SpareCopy> newest_copy(const model::StateView& view, const model::DynamicHostVolume& volume) {
  const auto copies = model::spare_copies_of(view, volume);
  return copies.empty() ? std::nullopt : std::optional(as_spare(copies.front()));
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
      under_way = std::format("Wait: the failover of {} to node {} is under way.", standby->label(),
                              standby->failover->to);
      return;
    }
    if (++count > limits::kLostVolumesNamedMax) return;
    auto [text, command] = way_out(view, volume);
    out += text;
    commands.insert(std::move(command));
  });
  if (count == 0) return under_way;
  if (count > limits::kLostVolumesNamedMax) out += std::format("There are {} such volumes. ", count);
  return std::format(
      "{}Bring the volume's machine back. If it is lost, make sure that it is off, and run: {}", out,
      join(commands, "; "));
}

}  // namespace core::health
