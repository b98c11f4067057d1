// SPDX-License-Identifier: MPL-2.0
// The requests that wait for a server's event loop. Each turn of the loop has a slice of time for them. So
// what does not wait here, Raft's messages and the heartbeats of nodes, is never behind more than one slice.
//
// The lanes share the time equally. In a lane the callers take turns, and each keeps its order. A burst only
// waits. In a lane that stays long, requests that have waited too long are refused, which costs little: the
// others are then served in time.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <optional>

#include "core/base/result.h"
#include "core/server/load/load.h"
#include "core/server/load/shares.h"

namespace core::server {

enum class Lane : std::uint8_t {
  reads,
  writes,
  fetches,  // and all other requests of nodes
  reports,
  registrations,
  // These refuse nothing.
  forwarded,    // requests of nodes that another server has admitted
  prompt,       // renewals of leases, and health checks
  answers,      // the later steps of queries; new reads wait while there are many
  assignments,  // of nodes
  watches       // other watches that a change has woken
};
inline constexpr std::size_t kLanes = 10;

// Of an RPC method; none if it does not wait.
std::optional<Lane> lane_of_method(std::uint16_t method, bool forwarded);
Activity activity_of(Lane lane);
// Errc::busy.
Error overloaded();

class Backlog {
 public:
  // Carries out the request, or answers it with the error.
  using Work = std::function<void(const Status& admitted)>;
  struct Taken {
    Work work;
    Lane lane;
    Duration waited{};
    Status admitted;
  };

  // If not, add() the work.
  bool may_run_at_once(Lane lane, Instant now);
  void add(Lane lane, Work work, Instant now, CallerId caller = 0);
  // In each turn of the loop: begin_turn(), then take() and do the work until there is none.
  void begin_turn() { slice_ends_.reset(); }
  std::optional<Taken> take(Instant now);
  // Whether the loop must call begin_turn() again without waiting for an event.
  bool needs_turn() const { return slice_ends_.has_value(); }

  // Whether the lane limits how many of its requests are unanswered. Then the caller counts them.
  static bool has_window(Lane lane) { return lane == Lane::reports || lane == Lane::registrations; }
  void on_sent(Lane lane) { ++queue(lane).in_flight; }
  void on_answered(Lane lane) { --queue(lane).in_flight; }

 private:
  struct Queue {
    using Waiting = std::pair<Work, Instant>;
    const Waiting& front() const { return by_caller.at(turns.front()).front(); }
    Waiting pop();

    std::map<CallerId, std::deque<Waiting>> by_caller;
    std::deque<CallerId> turns;  // each caller that waits, the next first
    std::size_t size = 0;
    Instant short_at;  // when it was last short
    Duration used{};   // compared with that of the others
    std::size_t in_flight = 0;
  };
  Queue& queue(Lane lane) { return queues_[static_cast<std::size_t>(lane)]; }
  bool has_time(Instant now);
  bool is_open(Lane lane);
  bool is_overdue(Lane lane, Instant now);

  std::array<Queue, kLanes> queues_;
  std::optional<Instant> slice_ends_;
  std::optional<std::pair<Lane, Instant>> running_;  // what take() has returned last, and when
  Duration used_least_{};
};

}  // namespace core::server
