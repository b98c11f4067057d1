// SPDX-License-Identifier: MPL-2.0
// Decides when a query of the state is answered: once this server is as up to date as the caller wants and,
// for a blocking query, once the answer's index is above min_index or the time is up.
//
//   ask ─> Confirm ─> confirmed ─┬─> Read ─> read ─┬─> Finish
//       ─> Wait ─> take_due ─────┘                 └─> Wait ─> woken ─> Read ...
//
// A stale query is read at once. Any other waits for a leader, then until this server has applied all writes
// that were acknowledged before the query: every server can answer it then, not only the leader.
//
// The caller keeps the queries, chooses their tickets, and does what each move says.
#pragma once

#include <map>
#include <memory_resource>
#include <optional>
#include <set>
#include <utility>
#include <variant>

#include "core/server/forwarding.h"
#include "core/server/queries/query.h"

namespace core::server {

class Reading {
 public:
  // How long a query waits for a leader, and a blocking query for a change by default and at most.
  static constexpr Duration kLeaderHold = std::chrono::seconds(5);

  struct Confirm {};  // ask for a barrier (BarrierAsked), then call confirmed()
  // Read the state, then call read() or failed(). If `watch_until` is set, first watch the query's key until
  // then, and call woken() when the watch ends: a change between the two would be missed otherwise.
  struct Read {
    std::optional<Instant> watch_until;
  };
  struct Wait {};    // until the watch ends, or take_due() returns the ticket
  struct Finish {};  // answer with what was read; the ticket is forgotten
  struct GiveUp {    // answer with this error; the ticket is forgotten
    Error error;
  };
  using Move = std::variant<Confirm, Read, Wait, Finish, GiveUp>;
  struct Due {
    Ticket ticket = 0;
    Move move;
  };

  explicit Reading(Rng rng) : rng_(rng) {}

  // Whether ask() would say Read without a watch, and read() then Finish. A caller that has the answer at
  // hand need not call them.
  static bool at_once(const Query& query, const Leadership& seen);
  Move ask(Ticket ticket, const Query& query, const Leadership& seen, Instant now);
  // Reads nothing: Finish means that this server has applied all that was acknowledged before the call.
  Move confirm(Ticket ticket, const Leadership& seen, Instant now);
  // The barrier was answered.
  Move confirmed(Ticket ticket, const Status& status, Instant now);
  // The watch ended, by a change or by its time.
  Move woken(Ticket ticket, Instant now);
  // The read will miss changes that are applied, because the database cannot be written for now. No change
  // tells when it has caught up: if this returns a time, the query's watch has to end then.
  std::optional<Instant> behind(Ticket ticket, Instant now) const;
  // The state was read; `index` is the answer's.
  Move read(Ticket ticket, Index index, Instant now);
  // It could not be read.
  void failed(Ticket ticket) { asked_.erase(ticket); }

  // Makes all queries due that wait for a leader, if there is one now.
  void leader_changed(const Leadership& seen, Instant now);
  // The next query that has waited for a leader. Call this until there is none.
  std::optional<Due> take_due(const Leadership& seen, Instant now);
  std::optional<Instant> next_wake() const;

 private:
  struct Asked {
    std::uint64_t min_index = 0;  // 0: it does not block
    Instant until;                // of a blocking query
    Instant leader_until;
    bool reads = true;
    bool reading = false;
    bool woken = false;  // the watch ended during a read
  };
  Move start(Ticket ticket, Asked asked, const Leadership& seen, Instant now);
  Move fresh(Ticket ticket, const Leadership& seen, Instant now);
  Move go_on(Ticket ticket, Instant now);
  Move wait_for_leader(Ticket ticket, Instant look_again, Instant now);
  Move finish(Ticket ticket);
  static Read begin(Asked& asked, Instant now);

  Rng rng_;
  std::pmr::unsynchronized_pool_resource memory_;  // of asked_: a query then allocates nothing
  std::pmr::map<Ticket, Asked> asked_{&memory_};
  std::set<std::pair<Instant, Ticket>> leaderless_;
};

}  // namespace core::server
