// SPDX-License-Identifier: MPL-2.0
// When the servers last heard of this node, and whether the agent has slept through a heartbeat since. The
// servers count from the arrival of a heartbeat, so this counts from when it was sent.
//
//   Present ─pause─> Returning ─a heartbeat of after the pause is answered─> Heard ─settle()─> Present
#pragma once

#include <optional>
#include <variant>

#include "core/client/io.h"

namespace core::client {

class Presence {
 public:
  explicit Presence(Now now);

  // The first call of each step. True if the machine was suspended, which moves all deadlines.
  bool begin_step(Now now);
  // The last call of each step. `next`: when the client wants to be woken.
  void end_step(std::optional<Instant> next, Now now);
  // Both are for registrations and heartbeats, of which one is under way at a time.
  void on_sent(Now now);
  void on_answered(Duration ttl);
  void on_failed() { under_way_ = false; }
  // The assignments are being fetched again. REQUIRES: heard_again().
  void settle() { state_ = Present{}; }

  // What the node knows of its assignments is no older than its heartbeats allow.
  bool present(Now now) const { return std::holds_alternative<Present>(state_) && !overslept(now); }
  bool heard_again() const { return std::holds_alternative<Heard>(state_); }
  // The servers have had time to answer since the agent started or woke.
  bool waited_for_servers(Now now) const { return !waits_until_ && !overslept(now); }
  // A server has answered this agent.
  bool heard() const { return heard_.has_value(); }
  // The latest time for the next heartbeat, on the clock of Now::at.
  std::optional<Instant> beat_by() const;
  // The end of the time `after` without servers, on the clock of Now::since_boot.
  Instant lapses_at(Duration after) const;
  Instant to_step_clock(Instant since_boot) const { return since_boot - suspended_; }
  std::optional<Instant> next_deadline() const;

 private:
  struct Present {};
  struct Returning {
    Instant since;
  };
  struct Heard {};

  bool overslept(Now now) const;

  std::variant<Present, Returning, Heard> state_;
  Duration suspended_;
  Duration ttl_{};
  bool under_way_ = false;
  // All of these are on the clock of Now::since_boot.
  Instant started_, stepped_, sent_;
  std::optional<Instant> heard_;  // when the last request that was answered was sent
  std::optional<Instant> due_;    // the next step
  std::optional<Instant> waits_until_;
};

}  // namespace core::client
