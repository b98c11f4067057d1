// SPDX-License-Identifier: MPL-2.0
// The files behind core::client::snapshots::Store. One thread at a time.
//
//   snapshots/<volume ID>/<time>_<directory>   a read-only snapshot of the subvolume that has the volume in
//   <directory> snapshots/<volume ID>/series.json          the volume, and the marks of its snapshots from
//   before deployments
#pragma once

#include <string>

#include "agent/features/volumes/client/pool/pool.h"
#include "core/features/volumes/client/snapshots/round.h"

namespace agent::client::pool {

class SnapshotStore final : public core::client::snapshots::Store {
 public:
  explicit SnapshotStore(BtrfsPool& pool) : pool_(pool) {}

  core::Result<std::vector<core::client::snapshots::Series>> all_series() override;
  core::Status take(const core::model::DynamicHostVolume& volume, core::Index epoch,
                    const core::model::VolumeSnapshot& snapshot, const std::string& pairing) override;
  core::Status erase_snapshot(const std::string& volume_id, core::WallTime time) override;
  core::Result<core::client::snapshots::Space> space() override;
  core::Result<std::vector<std::uint64_t>> freed_by(
      const std::vector<core::client::snapshots::SnapshotName>& snapshots) override;

  // Where that snapshot has the volume.
  core::Result<Target> target_of_snapshot(const std::string& volume_id, core::WallTime time) const;

 private:
  BtrfsPool& pool_;
  // The last answer of freed_by(), which reads the metadata of the whole pool. Snapshots do not change.
  std::vector<core::client::snapshots::SnapshotName> measured_;
  std::vector<std::uint64_t> freed_;
};

}  // namespace agent::client::pool
