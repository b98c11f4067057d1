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

std::string VolumeStandby::label() const {
  std::string names;
  for (const auto& member : members) names += (names.empty() ? "" : ", ") + core::quoted(member.name);
  return (members.size() == 1 ? "volume " : "volumes ") + names;
}

Record to_record(const VolumeStandby& standby) {
  auto key = VolumeStandby::kPlace.key(standby.id);
  return {key.kind, std::move(key.name), {to_compact_json(standby)}, {}, {}};
}

const VolumeStandby* standby_of(const StateView& view, const MadeVolume& volume) {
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

const VolumeStandby* usable_standby(const StateView& view, const MadeVolume& volume) {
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
  if (!standby.has_copy()) return place + ", which has no copy yet" + trouble;
  if (!status.current) return place + ", with the copy of " + format_rfc3339(status.time.at) + trouble;
  return place + ", with a copy that is at most " + format_duration(current_within(standby.policy)) + " old" +
         (standby.obstacle.empty() ? "" : ", but " + standby.obstacle);
}

// A node counts as down only after its heartbeats have been missed, and its copy ages meanwhile.
Status validate_standby(const MadeVolume& volume) {
  const auto& policy = *volume.standby;
  if (policy.every < limits::kStandbyEveryMin || policy.every > limits::kStandbyEveryMax)
    return invalid("standby: every must be from 1s to 24h");
  if (policy.max_age <= Duration::zero() || policy.max_age > limits::kYear)
    return invalid("standby: max_age must be above zero, and at most a year");
  if (policy.failover && policy.max_age < policy.every + 1min)
    return invalid("standby: max_age (" + format_duration(policy.max_age) +
                   ") must be at least a minute longer than every, or no copy is new enough for a failover");
  const auto why = unfit_for_standby(volume);
  return why.empty() ? ok_status() : invalid("standby: " + why);
}

std::string unfit_for_standby(const MadeVolume& volume) {
  if (!volume.is_mkdir()) return "volume " + quoted(volume.name) + " is not of the plugin mkdir";
  return volume.pinned ? "volume " + quoted(volume.name) + " is pinned to a node whose paths its job uses"
                       : "";
}

std::string unfit_for_standby(const Node& node) {
  const auto said = node.attributes.find(kStandbyAttribute).value_or("its agent is older than release 0.5");
  return said == "true" ? "" : "no storage for a standby: " + std::string(said);
}

}  // namespace core::model
