// SPDX-License-Identifier: MPL-2.0
// Finds the times in which no server led, without an entry in the log while all is well. Each server marks in
// a file of its own when it last knew a leader. A new leader compares that with the present.
//
//   Working ─ no leader, a stall, or a restart ─> Interrupted ─ this server leads ─> Recording ─> Working
//
// A server that was away alone has an old mark too. But the others have written meanwhile, at least that it
// was missing, and it applies those entries before it can lead. Any such entry ends the interruption.
#pragma once

#include <variant>

#include "core/base/rng.h"
#include "core/features/alerts/outage.h"
#include "core/server/applied.h"

namespace core::server::alert {

class OutageWatch {
 public:
  struct Moment {
    const model::StateView& view;
    bool wanted = false;  // there is a rule. Without one no file is written
    bool has_leader = false, leads = false;
    Rng& rng;
    Instant now;
    WallTime wall;
  };
  struct Actions {
    std::optional<Mark> mark;
    std::optional<health::Outage> store;
  };

  // `log_end` is the last entry of this server's log: at its start, and at the change of leadership.
  void recall(WallTime mark, raft::EntryId log_end);
  void on_leadership(bool has_leader, raft::EntryId log_end, Instant now);
  // Not for a leader's own entries. Returns whether advance() has something to do.
  bool on_applied(const Applied& applied);
  Actions advance(const Moment& at);
  std::optional<Instant> next_deadline() const;

 private:
  struct Idle {};  // no rule, or no leader yet
  struct Working {
    Instant marked_at;
  };
  struct Interrupted {
    std::variant<Instant, WallTime> since;  // only the wall clock reaches back before this server's start
    raft::EntryId log_end = {};
    std::optional<Instant> following_since = {};
  };
  struct Recording {
    Interrupted interrupted;
    health::Outage outage;
    Instant propose_at;
  };
  void resume(Interrupted interrupted, const Moment& at);

  std::variant<Idle, Working, Interrupted, Recording> state_;
  bool has_mark_ = false;
};

}  // namespace core::server::alert
