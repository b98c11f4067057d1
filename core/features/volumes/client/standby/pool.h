// SPDX-License-Identifier: MPL-2.0
// A node's Btrfs pool, and what the marks of volumes allow in it. Calls block, and run on the thread of
// volumes::Disk. Each is durable when it returns, and the agent may end between any two.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/features/volumes/client/disk.h"
#include "core/features/volumes/model/standby.h"
#include "core/features/volumes/model/volume_move.h"

namespace core::client::standby {

using Members = model::StandbyMembers;

// Describes the snapshot that a standby has received.
struct Copy {
  Members members = {};
  Timestamp time = {};  // by the standby's clock, just before the snapshot was taken
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volumes", &Copy::members);
    visit("Time", &Copy::time);
  }
};

// A short part of a pass that copies a volume into the subvolume of `members`.
struct CopyIn {
  Members members;
  std::string volume;
  bool begins = true;  // the pass
  bool last = false;   // no task has the volume, and the copy is verified
};

class Pool {
 public:
  virtual ~Pool() = default;

  // The ids of the members that are not yet in their shared subvolume.
  virtual Result<std::vector<std::string>> outside(const Members& members) = 0;
  // True when the pass is complete.
  virtual Result<bool> copy_in(const CopyIn& part) = 0;
  // In one step the verified copy takes the place of the volume, whose directory becomes `old`.
  virtual Status switch_in(model::TrashEntry old) = 0;

  // Errc::not_found: there is none.
  virtual Result<Copy> copy_of(const std::string& pairing) = 0;
  // Makes these entries of the trash from one writable snapshot of that copy.
  virtual Status clone_to_trash(const std::string& pairing, std::vector<model::TrashEntry> entries) = 0;
  virtual Status erase_copy(const std::string& pairing) = 0;
};

// ---- the primary ----

// Returns Pool::outside(). Errc::busy: a member is not on this node in the wanted generation, at least not
// yet.
Result<std::vector<std::string>> find_outside(volumes::Disk& disk, Pool& pool, const Members& members);
// Checks that a snapshot may be taken. `resting`: the ids of the volumes that must be marked as `leaving` for
// `move`.
Status check_snapshot(volumes::Disk& disk, Pool& pool, const Members& members, const std::string& move,
                      const std::vector<std::string>& resting);
// REQUIRES: the last pass over the volume is complete, and no task has had it since that began.
Status switch_in(volumes::Disk& disk, Pool& pool, const Members& members, const std::string& id,
                 WallTime now);

// ---- the standby ----

struct Promoted {
  Copy copy;
  model::TrashIds entries;
};
// Puts those volumes of the order that the copy has into the trash, from where they can be adopted.
Result<Promoted> promote(Pool& pool, const model::StandbyOrder& order, WallTime now);
// Removes the standby's copy after its pairing has ended. With `keep`, the copy goes to the trash.
Status drop(Pool& pool, const model::StandbyOrder& order, bool keep, WallTime now);
// Makes the copy the verified target of a move. REQUIRES: it was taken while the move's volumes were at rest.
Status fill_target(volumes::Disk& disk, Pool& pool, model::StandbyOrder order, const model::VolumeMove& move,
                   WallTime now);

// ---- the image file ----

struct PoolSpace {
  std::uint64_t size = 0, unallocated = 0;
  std::uint64_t disk_free = 0;  // on the file system that contains the image file
};
// The size that the file should have before `more` bytes are written. Never less than it has.
std::uint64_t wanted_size(const PoolSpace& space, std::uint64_t more);

}  // namespace core::client::standby
