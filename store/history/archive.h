// SPDX-License-Identifier: MPL-2.0
// The files that a server's past is made of: segments of the log, and snapshots as checkpoints in it. Those
// that Raft still needs are in <directory>/log and <directory>/snapshots; other threads move them to
// <directory>/history at any time. Only files there are ever removed here.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "store/log/format.h"

namespace store::history {

using core::Index;

std::string history_directory(const std::string& directory);

struct ArchivedSegment {
  log::SegmentHeader header;
  core::WallTime begun;  // of its first entry; not set if it has none
  std::uint64_t bytes = 0;
  bool retired = false;
};
// A state from which the log can be applied. That at index 0 is the empty state, and has no file.
struct Checkpoint {
  log::EntryId last;
  std::uint64_t bytes = 0;
  bool retired = false;
};

struct Retention {
  core::Duration time{};
  std::uint64_t bytes = 0;
};

class Archive {
 public:
  // `env` outlives it.
  Archive(Env& env, std::string directory) : env_(env), directory_(std::move(directory)) {}

  // Lists the files again, without those behind `last`, the newest applied entry. Errc::not_found: no state
  // is left from which the log continues.
  Status look(Index last);

  // In order and without a hole; the first checkpoint is not before the first segment. REQUIRES: look()
  // succeeded.
  const std::vector<ArchivedSegment>& segments() const { return segments_; }
  const std::vector<Checkpoint>& checkpoints() const { return checkpoints_; }
  // The oldest state that can be shown.
  Index begin() const { return checkpoints_.front().last.index; }
  // REQUIRES: index > begin().
  const ArchivedSegment& holding(Index index) const;
  // The newest one that is not after `index`. REQUIRES: index >= begin().
  const Checkpoint& checkpoint_at(Index index) const;

  // look() leaves this checkpoint out from now on.
  void pass_over(const Checkpoint& damaged) { damaged_.insert(damaged.last.index); }

  Result<std::unique_ptr<File>> open(const ArchivedSegment& segment) const;
  Result<std::unique_ptr<File>> open(const Checkpoint& checkpoint) const;

  // Removes the oldest files that `retention` does not ask for, more if the disk is nearly full, and
  // checkpoints that are larger than the log since the checkpoint before. `other_bytes` count towards the
  // retention too.
  Status prune(const Retention& retention, core::WallTime now, std::uint64_t other_bytes);
  // Removes retired files that begin after `last`: the log was cut off there, and goes on in another way.
  Status forget_after(Index last);

 private:
  using Names = std::vector<std::string>;
  Result<std::unique_ptr<File>> open_either(const char* live, const std::string& name) const;
  Result<ArchivedSegment> describe(Index first, bool retired);
  Status list_segments(const Names& live, const Names& retired, Index last);
  Status list_checkpoints(const Names& live, const Names& retired, Index last);
  Status remove_before(Index begin);
  Status thin_checkpoints();
  std::uint64_t retired_bytes_from(Index begin) const;

  Env& env_;
  std::string directory_;
  std::vector<ArchivedSegment> segments_;
  std::vector<Checkpoint> checkpoints_;
  std::set<Index> damaged_;
  std::map<Index, ArchivedSegment> retired_;  // these do not change, so each is read once
};

}  // namespace store::history
