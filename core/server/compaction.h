// SPDX-License-Identifier: MPL-2.0
// Decides when a server takes a snapshot, so that its log can drop old entries: after a number of entries,
// or after a number of bytes that depends on the free space of the disk.
//
// The log keeps the entries since the snapshot before the newest. So it takes up to three times the budget,
// and whole segments.
#pragma once

#include <cstdint>

#include "core/base/ordinal.h"

namespace core::server {

// An input of the server: the space on its disk, in bytes.
struct DiskMeasured {
  std::uint64_t log = 0;       // taken by the log's segments
  std::uint64_t snapshot = 0;  // taken by the newest snapshot
  std::uint64_t free = UINT64_MAX / 2;
};

class Compaction {
 public:
  Compaction(std::uint64_t entries_max, Index last_snapshot)
      : entries_max_(entries_max), last_snapshot_(last_snapshot) {}

  void on_measured(const DiskMeasured& disk);
  // A snapshot would hold the pieces of a restore instead of the log, so they do not make one due.
  void on_applied(std::uint64_t bytes, bool piece_of_restore) {
    (piece_of_restore ? piece_bytes_ : bytes_) += bytes;
  }
  // Whether a snapshot of the state at `applied` is to be taken now; `forced`: in any case.
  bool take_due(Index applied, bool forced);
  // Whether a snapshot would be costly, and the disk has room to put it off until a burst is over.
  bool can_wait() const;
  // How many entries the log keeps behind a new snapshot, of those that are configured.
  std::uint64_t trailing(std::uint64_t configured) const;

 private:
  // The bytes of entries between two snapshots.
  std::uint64_t budget() const;

  std::uint64_t entries_max_;
  Index last_snapshot_;
  std::uint64_t bytes_ = 0, piece_bytes_ = 0;  // applied since then
  DiskMeasured disk_;
  bool oversized_ = false;  // the log was larger than it may be, and no snapshot has been taken since
};

}  // namespace core::server
