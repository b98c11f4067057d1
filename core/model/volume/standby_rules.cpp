// SPDX-License-Identifier: MPL-2.0
#include "core/model/volume/standby_rules.h"

#include "core/base/limits.h"
#include "core/base/limits/snapshots.h"
#include "core/base/limits/standby.h"

namespace core::model {

// A node counts as down only after its heartbeats have been missed, and its copy ages meanwhile.
Status validate_standby(const DynamicHostVolume& volume) {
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

std::string unfit_for_standby(const DynamicHostVolume& volume) {
  if (!volume.is_mkdir()) return "volume " + quoted(volume.name) + " is not of the plugin mkdir";
  return volume.pinned ? "volume " + quoted(volume.name) + " is pinned to a node whose paths its job uses"
                       : "";
}

std::string unfit_for_standby(const Node& node) {
  const auto said = node.attributes.find(kStandbyAttribute).value_or("its agent announces none");
  return said == "true" ? "" : "no storage for a standby: " + std::string(said);
}

Status validate_snapshots(const DynamicHostVolume& volume) {
  const auto& policy = *volume.snapshots;
  if (policy.keep < limits::kSnapshotsKeepMin || policy.keep > limits::kSnapshotsKeepMax)
    return invalid("snapshots: keep must be from 1m to 720h");
  if (policy.every < limits::kStandbyEveryMin || policy.every > policy.keep)
    return invalid("snapshots: every must be at least 1s, and no longer than keep");
  if (volume.is_mkdir()) return ok_status();
  return invalid("snapshots: volume " + quoted(volume.name) + " is not of the plugin mkdir");
}

std::string unfit_for_snapshots(const Node& node) {
  const auto said = node.attributes.find(kSnapshotsAttribute).value_or("its agent announces none");
  return said == "true" ? "" : "no storage for snapshots: " + std::string(said);
}

}  // namespace core::model
