// SPDX-License-Identifier: MPL-2.0
// A server's past: earlier states, and what happened to each object. Blocking; used by one thread, which is
// not the one of the log or of the state.
//
// Work that applies the log can take long. It asks `late` between batches of entries, and returns
// Errc::timeout if that says so. What was done is kept, so the caller can do other things, look() and call
// again.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "store/history/journal.h"
#include "store/history/replica.h"

namespace store::history {

using Late = std::function<bool()>;

class Past {
 public:
  struct Options {
    std::string directory;  // of the server
    Retention retention = {};
    Index last = {};  // of the log when the server started
    std::size_t index_file_bytes = 2 * core::limits::kMiB;
    std::function<std::uint64_t()> free_memory = {};  // in bytes; unset: there is enough
  };
  // `env` outlives it.
  static Result<std::unique_ptr<Past>> open(Env& env, Options options);
  // Writes what is left of the index.
  ~Past();

  // Call before any other use, and whenever more entries are to be seen. REQUIRES: `last` is applied.
  Status look(Index last);
  const Archive& archive() const { return archive_; }
  Index last() const { return last_; }

  // See index_at() in entries.h.
  Result<Index> index_at(core::WallTime time);
  // The state after this entry, until the next call. Errc::not_found: it is not kept, or not there yet. With
  // `replayed` it is made from a checkpoint before the entry, even if there is one at it.
  Result<Replica*> state_at(Index index, const Late& late, bool replayed = false);
  // The effects of some entries after this one. Errors as above. REQUIRES: index < last().
  Result<core::server::Applied> applied_after(Index index, const Late& late);

  // Adds to the index what the server has just applied to the state `before`.
  Status note(const core::model::StateView& before, const core::server::Applied& applied);
  // Walks through the history entries from this entry on. It fails with Errc::timeout if it finds the index
  // damaged.
  Result<core::history::Walk> history_entries_from(Index first, const Late& late);

  // Removes files that the retention does not ask for.
  Status prune(core::WallTime now);
  // Gives back the memory and the disk of earlier states.
  void rest() { replicas_.clear(); }

 private:
  Past(Env& env, Options options, Journal journal, state::Omitted omitted);
  Result<Replica*> replica_for(Index index, Index newest_start);
  Result<std::unique_ptr<Replica>> load(const Checkpoint& checkpoint);
  Result<core::server::Applied> advance(Index last);
  Status fill(Journal::Range gap, const Late& late);

  Env& env_;
  Options options_;
  Archive archive_;
  Journal journal_;
  state::Omitted omitted_;
  Index last_;
  std::vector<std::unique_ptr<Replica>> replicas_;  // the one in use is the last
  std::uint64_t loaded_ = 0;                        // names their files
  std::optional<std::pair<core::WallTime, Index>> last_moment_;
};

}  // namespace store::history
