// SPDX-License-Identifier: MPL-2.0
// Decides when what Raft wants saved is written to the log, and when it counts as durable. Saves are written
// in order; those that arrive while a sync is running share the next one (group commit).
//
// When the disk is full, the same batch is tried again until there is space; it is not acknowledged before.
// Any other failure is final: nothing more is acknowledged, and the process must end. A failed fsync is never
// retried, because the kernel may have dropped the dirty pages and report success the next time.
//
//   next ─> Write ─> saved or failed
//        ─> Tidy ──> tidied
//
// The caller does what next() says, reports it, and calls next() again until there is nothing to do, and at
// next_wake().
#pragma once

#include <optional>
#include <variant>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/raft/io.h"

namespace core::server {

class Saving {
 public:
  struct Rest {};
  struct Write {};  // make batch() durable; it stays as it is until then
  // Remove old segments and prepare the next one: one step, so that a save does not wait long.
  struct Tidy {
    std::optional<Index> drop_before;
  };
  using Step = std::variant<Rest, Write, Tidy>;

  struct Durable {
    std::vector<raft::Envelope> then_send;  // had to wait for this, in order
    raft::Saved saved;                      // the number of the last save
    std::size_t bytes = 0;                  // of the entries
  };

  void add(raft::Save save) { queued_.push_back(std::move(save)); }
  Step next(Instant now);
  std::optional<Instant> next_wake() const { return retry_at_; }
  const std::vector<raft::Save>& batch() const { return writing_; }

  // `wants_tidying`: the next segment is to be prepared.
  Durable saved(bool wants_tidying);
  // False: for good, so the process must end.
  [[nodiscard]] bool failed(const Error& error, Instant now);
  // `dropped_all`: no segments before `drop_before` are left. `more`: there is more to do.
  void tidied(const Tidy& step, bool dropped_all, bool more);
  // Not now: it is tried again after another save.
  void not_tidied() { tidying_ = false; }

  // Writes wait for disk space.
  bool full() const { return full_; }

 private:
  std::vector<raft::Save> queued_, writing_;
  bool busy_ = false;  // with the batch, or for good after a failure
  bool full_ = false;
  std::optional<Instant> retry_at_;   // the batch, on a full disk
  std::optional<Index> drop_before_;  // until the segments before it are removed
  int saves_since_tidied_ = 0;
  std::size_t bytes_since_tidied_ = 0;
  bool tidy_ = false, tidying_ = false;
};

}  // namespace core::server
