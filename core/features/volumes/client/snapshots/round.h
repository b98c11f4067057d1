// SPDX-License-Identifier: MPL-2.0
// One look at a node's snapshots: it takes those that are due, and erases those that are not needed. Calls
// block, and run on the thread of volumes::Disk.
#pragma once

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
  virtual bool is_short_of_space() = 0;
};

struct Round {
  NodeId self;
  volumes::Orders orders;
  std::vector<model::VolumeDeployment> deployments;  // that get their snapshot now
  WallTime servers_now;                              // nothing expires by one clock that is ahead
};

struct RoundResult {
  std::vector<model::StoredVolume> volumes;  // with their snapshots and faults
  bool gave_way = false;                     // snapshots were erased or left out for space
};

Result<RoundResult> run_round(volumes::Disk& disk, standby::Pool& pool, Store& store, const Round& round,
                              WallTime now);

// Whether snapshots give way. Both values are bytes; `free` includes the room that the pool can still take.
bool is_short(std::uint64_t free, std::uint64_t disk_size);

}  // namespace core::client::snapshots
