// SPDX-License-Identifier: MPL-2.0
// What a server does between its start and the moment when it has its whole state.
//
// A large state takes many seconds to load. So the server starts with an outline of it: the nodes and the
// records, as of the last entry that its database holds. Raft needs no state and runs at once. Committed
// entries are applied when the rest is loaded.
//
//   outline ─ the first Applied ─> whole ─ the duties begin, or another server leads ─> (destroyed)
//
// A leader decides one thing from the outline: that a heartbeat changes nothing. That is so if the node is
// ready in the outline, and no entry that was committed since can have changed that. Every other heartbeat
// waits for the duties, as all other commands do. No node is marked down before the duties have begun.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/leader/heartbeats.h"
#include "core/raft/raft.h"
#include "core/server/types.h"

namespace core::server {

// Finds the nodes whose heartbeats may be answered differently after some entries than before them.
class TouchedNodes {
 public:
  void add(const raft::Entry& entry);
  void add_all() { all_ = true; }
  bool contains(const NodeId& node) const { return all_ || nodes_.contains(node); }

 private:
  bool all_ = false;
  std::set<NodeId> nodes_;
};

class Loading {
 public:
  // How long a request waits for the state before it is refused: as long as it would wait for a leader.
  static constexpr Duration kHold = std::chrono::seconds(5);

  // How long a voter is not offered the leadership after it was offered it, or has led.
  static constexpr Duration kOfferAgain = std::chrono::seconds(5);

  Loading(ServerId self, std::shared_ptr<const model::StateView> outline, leader::HeartbeatConfig heartbeats,
          Rng rng);

  // Call these with all that Raft puts out.
  void on_raft(const raft::Output& out);
  void on_leadership(const raft::LeadershipChanged& changed, Instant now);
  void on_transfer_done() { handing_over_ = false; }
  void on_failed_servers(const std::vector<FailedServer>& failed);

  // The state is loaded. Answers those who waited for it.
  void on_whole(std::vector<Reply>& replies);
  bool whole() const { return whole_; }

  // This server leads, and has seen all entries that earlier leaders committed.
  bool takes_heartbeats() const { return elected_ && committed_in_ == *elected_; }
  // Errc::unavailable if the answer needs the whole state. REQUIRES: takes_heartbeats().
  Result<Answer> heartbeat(const UpdateNodeStatus& command, Instant now, WallTime wall);
  // Gives each node that was answered at least the time that it was told. Call it after `duty.expect()`.
  void pass_on(leader::HeartbeatTracker& duty, Instant now) const;

  // A voter to hand the leadership to, since it may have its state. If all of them are loading, the
  // leadership goes round once in kOfferAgain.
  std::optional<ServerId> take_successor(const raft::StatusReport& raft, Instant now);

  // See LoadAwaited. REQUIRES: !whole().
  void await(Ticket ticket, Instant now) { waiting_.emplace_back(now + kHold, ticket); }
  // Refuses those who have waited for kHold.
  void advance(Instant now, std::vector<Reply>& replies);
  std::optional<Instant> next_deadline() const;

 private:
  ServerId self_;
  std::shared_ptr<const model::StateView> outline_;
  leader::HeartbeatConfig config_;
  Rng rng_;
  leader::HeartbeatTracker ttls_;    // only draws them: no deadline is looked at
  std::map<NodeId, Duration> told_;  // the last TTL of each node that was answered
  TouchedNodes touched_;             // by the entries that were committed after the outline
  Term committed_in_;                // of the last of them
  std::optional<Term> elected_;
  std::optional<ServerId> other_leader_;
  bool whole_ = false;
  std::map<ServerId, Instant> passed_over_;  // as successors, until then
  bool handing_over_ = false;
  std::deque<std::pair<Instant, Ticket>> waiting_;
};

}  // namespace core::server
