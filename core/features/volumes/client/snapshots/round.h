// SPDX-License-Identifier: MPL-2.0
// One look at a node's snapshots: it takes those that are due, and erases those that are not needed. Calls
// block, and run on the thread of volumes::Disk.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/features/volumes/client/reconcile.h"
#include "core/features/volumes/client/standby/pool.h"

namespace core::client::snapshots {

// The snapshots of one volume on this node. They outlast the volume's stay here.
struct Series {
  model::DynamicHostVolume volume = {};  // as it was at the last snapshot, with its `snapshots` block
  Index epoch = {};
  std::vector<model::VolumeSnapshot> snapshots = {};  // oldest first
};

struct SnapshotName {
  std::string volume_id;
  WallTime time;
  friend auto operator<=>(const SnapshotName&, const SnapshotName&) = default;
};

// In bytes.
struct Space {
  std::uint64_t disk_size = 0, disk_free = 0;
  std::optional<std::uint64_t> image_free = {};  // within the pool, if that is an image file on the disk
};

// The part of the Btrfs pool that has them.
class Store {
 public:
  virtual ~Store() = default;
  virtual Result<std::vector<Series>> all_series() = 0;
  // `pairing`: that of the standby whose copy is taken; empty for the volume itself.
  virtual Status take(const model::DynamicHostVolume& volume, Index epoch,
                      const model::VolumeSnapshot& snapshot, const std::string& pairing) = 0;
  // A series ends with its last snapshot.
  virtual Status erase_snapshot(const std::string& volume_id, WallTime time) = 0;
  virtual Result<Space> space() = 0;
  // For each of these snapshots, the bytes that erasing it frees once those before it are erased.
  virtual Result<std::vector<std::uint64_t>> freed_by(const std::vector<SnapshotName>& snapshots) = 0;
};

struct Round {
  NodeId self;
  volumes::Orders orders;
  std::vector<model::VolumeDeployment> deployments;  // that get their snapshot now
  WallTime servers_now;                              // nothing expires by one clock that is ahead
  bool may_give_way = true;  // false while Btrfs may still be freeing the space of an earlier round
};

struct RoundResult {
  std::vector<model::StoredVolume> volumes;  // with their snapshots and faults
  bool was_short = false;                    // snapshots were erased or left out for space
  bool gave_way = false;                     // some were erased
};

Result<RoundResult> run_round(volumes::Disk& disk, standby::Pool& pool, Store& store, const Round& round,
                              WallTime now);

// The bytes that the pool lacks. While it lacks any, only deployments get snapshots.
std::uint64_t missing_bytes(const Space& space);

}  // namespace core::client::snapshots
