// SPDX-License-Identifier: MPL-2.0
// The part of the feature `volumes` in a client: dynamic host volumes, and their backups.
#pragma once

#include "agent/client/feature_role.h"
#include "agent/features/volumes/client/backups/backup_role.h"
#include "agent/features/volumes/client/host_volume_role.h"

namespace agent::client {

class VolumesRole final : public FeatureRole {
 public:
  VolumesRole(const RoleContext& context, NodeAdditions& additions);

  void begin(const NodeParts& node) override;
  void detach() override { backups_.reset(); }  // backups run commands in the node's tasks
  // No standby may take over without the last writes.
  void announce_stop(const std::function<void()>& done) override { volumes_.announce_stop(done); }

  HostVolumeRole& volumes() { return volumes_; }

 private:
  SeedTrash seed_trash();

  Firewall* firewall_;
  HostVolumeRole volumes_;
  std::optional<BackupRole> backups_;
};

}  // namespace agent::client
