// SPDX-License-Identifier: MPL-2.0
// The `create` block of a group's `volume`: the job creates the host volume for itself.
//
// - If the namespace has no host volume of that name, the first placement of the group creates one on its
// node.
//   If there is one, the group uses it, also after the job was purged. There is never a second one.
// - Groups of the job that share such volumes, directly or through other groups, form a set. All volumes of
// the
//   set are created at once, on a node that suits all of its groups.
// - A group that runs on every node gets a volume on each node. With `per_alloc`, each instance gets its own.
// - The volume is an ordinary one (core/model/volume/dynamic_host_volume.h). DynamicHostVolume::created_by
// names the job.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/model/job/resources/backup_policy.h"
#include "core/model/job/resources/snapshot_policy.h"
#include "core/model/job/resources/standby_policy.h"

namespace core::model {

struct VolumeCreation {
  std::string plugin_id = "mkdir";
  std::map<std::string, std::string> parameters = {};  // for the plugin; mkdir has mode, uid and gid
  bool pinned = false;  // the job uses paths of the volume's node, so the volume is never moved
  std::optional<BackupPolicy> backup = {};
  std::optional<StandbyPolicy> standby = {};
  std::optional<SnapshotPolicy> snapshots = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("PluginID", &VolumeCreation::plugin_id);
    visit("Parameters", &VolumeCreation::parameters);
    visit("Pinned", &VolumeCreation::pinned);
    visit("Backup", &VolumeCreation::backup, kOmittedIfUnused);
    visit("Standby", &VolumeCreation::standby, kLevel5, kOmittedIfUnused);
    visit("Snapshots", &VolumeCreation::snapshots, kLevel6, kOmittedIfUnused);
  }
};

}  // namespace core::model
