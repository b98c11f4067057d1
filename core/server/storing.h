// SPDX-License-Identifier: MPL-2.0
// Decides when committed entries are applied, and when the database is written.
//
// Entries are applied in memory first. The database follows when a reader waits for it, when many changes
// have gathered, or shortly after the first one, so that many batches share a transaction. Applying continues
// meanwhile, unless the database falls far behind. If the disk is full or another program has the database
// locked, the write is tried again, while entries are still applied.
//
//   next ─> Load ───> loaded or failed
//        ─> Apply ──> applied
//        ─> Install ─> installed or failed
//        ─> Gather ─> gathered ─> (the write, beside all this) ─> written
//        ─> Finish ─> finished or failed
//
// The caller does what next() says, reports it, and calls next() again until there is nothing to do, and at
// next_wake().
#pragma once

#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/raft/types.h"

namespace core::server {

class Storing {
 public:
  struct Rest {};
  struct Load {};  // the rest of a state of which there is only an outline; comes before all else
  struct Apply {
    std::vector<raft::Entry> entries;
    bool small = false;  // applied sooner than a thread would wake up
  };
  struct Install {};  // the newest snapshot
  struct Gather {};   // what the database lacks; then write it
  struct Finish {};   // the write
  using Step = std::variant<Rest, Load, Apply, Install, Gather, Finish>;

  // A message for operators, logged once or from time to time while it lasts.
  struct Notice {
    enum class What { full, has_space, locked, free, large_log };
    What what;
    Error why = {};  // of `full` and `locked`
  };

  // `stored`: what the database and the state hold at the start.
  explicit Storing(Index stored, bool outline = false) : load_(outline), applied_(stored), stored_(stored) {}

  void add(std::vector<raft::Entry> entries);
  // A snapshot is to replace the state. Entries that were added are dropped: the snapshot includes them.
  void install();
  // Whether the database holds what was applied up to `index`, or cannot for now; nullopt: not yet.
  // REQUIRES: it was applied.
  std::optional<Status> has(Index index);

  // `behind`: the results of the last entries are still to be reported, so small ones must wait for that.
  Step next(Instant now, bool behind = false);
  std::optional<Instant> next_wake() const;

  void loaded();
  void applied(Index index, Instant now);
  void installed(Index index);
  void gathered(Index up_to);
  // `large_log`: a reader keeps the database's write-ahead log from restarting, and it has grown large.
  void written(bool large_log, Instant now);
  void finished(Instant now);
  // Loading, installing or writing failed. False: for good, so the process must end.
  [[nodiscard]] bool failed(const Error& error, Instant now);

  Index stored() const { return stored_; }
  // Whether a reader that can do without the database should not wait for it. Otherwise it waits: that is
  // short, and a script that then opens the file finds what the reader has shown.
  bool far_behind() const;
  // Set while readers are refused because the database cannot be written.
  const std::optional<Error>& refusal() const { return refusal_; }
  std::vector<Notice> take_notices() { return std::exchange(notices_, {}); }

 private:
  enum class Database { rests, writing, written };
  // The last write failed, and nothing was written since.
  struct Trouble {
    bool full = false;
    std::optional<Instant> locked_since, locked_told;
  };
  bool write_wanted(Instant now) const;
  bool must_wait() const;
  Duration write_after() const;
  void tell_locked(const Error& error, Instant now);
  void refuse(Error reason);
  void end_trouble();

  std::vector<raft::Entry> queued_;
  bool busy_ = false;  // the state is in use, by all but the write
  bool load_ = false, install_ = false;
  Database database_ = Database::rests;
  Index applied_, stored_, writing_up_to_;
  std::size_t ungathered_bytes_ = 0;  // of the entries that were applied since the last write began
  Index wanted_;                      // the newest that somebody waits for
  std::optional<Instant> write_at_;   // at the latest
  Instant write_begun_;
  Duration write_took_{};           // of the last write
  std::size_t gathered_bytes_ = 0;  // likewise
  std::optional<Trouble> trouble_;
  std::optional<Error> refusal_;
  bool large_log_ = false;
  std::optional<Instant> log_told_;
  std::vector<Notice> notices_;
};

}  // namespace core::server
