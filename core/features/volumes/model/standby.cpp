// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/standby.h"

#include <algorithm>

#include "core/model/stored_record.h"

namespace core {
FIELDS_HERE(model::VolumeStandby)
}  // namespace core

namespace core::model {

bool has_all(const StandbyMembers& copied, const StandbyMembers& wanted) {
  return std::ranges::all_of(wanted,
                             [&](const StandbyMember& one) { return std::ranges::count(copied, one) > 0; });
}

bool VolumeStandby::has_volume(std::string_view volume_id) const {
  return std::ranges::count(members, volume_id, &StandbyMember::id) > 0;
}

bool VolumeStandby::has_copy_of(std::string_view volume_id) const {
  const auto member = std::ranges::find(members, volume_id, &StandbyMember::id);
  return !node.empty() && member != members.end() && has_all(status.copied, {*member});
}

std::string VolumeStandby::label() const {
  std::string names;
  for (const auto& member : members) names += (names.empty() ? "" : ", ") + core::quoted(member.name);
  return (members.size() == 1 ? "volume " : "volumes ") + names;
}

Record to_record(const VolumeStandby& standby) {
  auto key = VolumeStandby::kPlace.key(standby.id);
  return {key.kind, std::move(key.name), {to_compact_json(standby)}, {}, {}};
}

const VolumeStandby* standby_of(const StateView& view, const DynamicHostVolume& volume) {
  const VolumeStandby* out = nullptr;
  view.each<VolumeStandby>([&](const VolumeStandby& one) {
    if (one.has_volume(volume.id) && (one.primary == volume.node || one.is_fenced())) out = &one;
  });
  return out;
}

bool is_usable(const StateView& view, const VolumeStandby& standby) {
  const auto node = view.node(standby.node);
  return node && !node->away() && standby.has_copy();
}

VolumeStandby copied_part(VolumeStandby standby) {
  if (!standby.node.empty() && !standby.status.copied.empty()) {
    auto copied = standby.members;
    std::erase_if(copied, [&](const StandbyMember& member) { return !standby.has_copy_of(member.id); });
    if (!copied.empty()) standby.members = std::move(copied);
  }
  return standby;
}

bool is_awaited(const StateView& view, const VolumeStandby& standby) {
  bool found = false;
  view.each_job([&](const JobPtr& job) {
    if (job->ns != standby.ns || job->stop || (job->ends() && job->status == JobStatus::dead)) return;
    for (const auto& group : job->groups)
      for (const auto& member : standby.members)
        found |= group.count.value_or(1) > 0 && asks_for_volume(group, member.name);
  });
  return found;
}

const VolumeStandby* usable_standby(const StateView& view, const DynamicHostVolume& volume) {
  const auto* standby = standby_of(view, volume);
  return standby != nullptr && is_usable(view, *standby) ? standby : nullptr;
}

std::string standby_text(const StateView& view, const VolumeStandby& standby) {
  const auto node = view.node(standby.node);
  if (!node) return "none" + (standby.obstacle.empty() ? "" : ": " + standby.obstacle);
  const auto& status = standby.status;
  const auto place = "on node " + node->name;
  if (node->away()) return place + ", which is down";
  const auto trouble = status.error.empty() ? "" : ": " + status.error;
  if (const auto part = copied_part(standby); !standby.has_copy())
    return place +
           (part.has_copy() ? ", which has only " + part.label() + " so far" : ", which has no copy yet") +
           trouble;
  if (!status.current) return place + ", with the copy of " + format_rfc3339(status.time.at) + trouble;
  return place + ", with a copy that is at most " + format_duration(current_within(standby.policy)) + " old" +
         (standby.obstacle.empty() ? "" : ", but " + standby.obstacle);
}

}  // namespace core::model
