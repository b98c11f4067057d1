// SPDX-License-Identifier: MPL-2.0
// The content of a Raft server's disk, as a value. Executes saves, applies the last one only in part after a
// crash, and returns what a restart would load.
#pragma once

#include <vector>

#include "core/base/rng.h"
#include "core/raft/raft.h"

namespace test {

struct RaftDisk {
  core::raft::HardState hard;
  core::raft::SnapshotMeta snapshot;
  core::Index first{1};
  std::vector<core::raft::Entry> log;  // log[0] has index `first`

  core::Index last() const { return core::Index{first.value + log.size() - 1}; }
  // Null if the log does not contain it.
  const core::raft::Entry* find(core::Index index) const;

  void carry_out(const core::raft::Save& save);
  // Executes only a prefix of the save, as after a crash in the middle of it.
  void tear(const core::raft::Save& save, core::Rng& rng);
  // Stores a complete snapshot received from another server; the log does not start from it yet.
  void store(core::raft::SnapshotMeta meta) { snapshot = std::move(meta); }
  // What a restart does to the log: discards it if it does not connect to the snapshot.
  void recover();
  // `applied`: the state machine's position. REQUIRES: between snapshot.last.index and last().
  core::raft::Recovered recovered(core::Index applied, core::Rng& rng) const;
};

}  // namespace test
