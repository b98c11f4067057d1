// SPDX-License-Identifier: MPL-2.0
// Which nodes are alive. Each has to send a heartbeat within its time to live, which grows with the cluster
// to limit the rate of heartbeats. A node that is late by more than `grace` is reported. Not so while many
// heartbeats arrive late: then the servers or the network are overloaded, and replacing the allocations of
// the silent nodes would add to that.
//
// A new leader does not know when nodes last sent heartbeats, and waits for each one's first:
//   - for `failover_ttl`, and at least as long as an ordinary heartbeat may take;
//   - longer while other nodes keep returning, because then the servers may be what holds it up;
//   - only for a short TTL and the grace if the node is suspected to be dead.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/base/containers/deadlines.h"
#include "core/base/id.h"
#include "core/base/rng.h"

namespace core::leader {

struct HeartbeatConfig {
  Duration min_ttl = 10s;
  double max_per_second = 2000.0;  // over all nodes; decision 3 says why not 50
  Duration grace = 10s;
  Duration failover_ttl = 300s;  // given to every node when leadership changes
};

class HeartbeatTracker {
 public:
  HeartbeatTracker(HeartbeatConfig config, Rng rng) : config_(config), rng_(rng) {}

  // The node sent a heartbeat. Returns the time to live that it is told: uniform in [ttl, 2 ttl) with ttl =
  // max(min_ttl, nodes / max_per_second); its deadline is that plus the grace.
  Duration beat(const NodeId& node, Instant now);
  // A new leader begins to wait for these nodes, each for at least the time given with it. A node with a
  // negative time is not waited for.
  void expect(const std::map<NodeId, Duration>& nodes, Instant now);
  // Replaces the set of nodes that are probably dead. This is a hint: it shortens only the wait for a node's
  // first heartbeat. A suspect that does send heartbeats is told the short TTL, so that the next leader hears
  // from it in time if it has the same hint.
  // Those that are also in `unhurried` get the time of an ordinary heartbeat instead.
  void suspect(std::set<NodeId> nodes, std::set<NodeId> unhurried = {});
  void forget(const NodeId& node);
  // This server did not run for so long before now. The nodes get as long to be heard.
  void on_stalled(Duration length, Instant now);
  // The node is late, but is not to be reported again before `at`.
  void look_again(const NodeId& node, Instant at) { deadlines_.set(node, at); }
  // Nodes whose deadline passed, ordered by time, then id. They are due again after `retry_in`, so that a
  // failed attempt to mark them down is repeated, until beat() or forget().
  std::vector<NodeId> take_expired(Instant now, Duration retry_in);
  std::optional<Instant> next_deadline() const { return deadlines_.next(); }
  std::size_t size() const { return deadlines_.size(); }
  Duration grace() const { return config_.grace; }

 private:
  Duration ttl_for(std::size_t nodes) const;
  Duration short_ttl() const { return config_.min_ttl / 2; }
  void set_first_deadline(const NodeId& node);
  void note_late_beat(Instant now);
  void note_congestion(Duration length, Instant now);

  HeartbeatConfig config_;
  Rng rng_;
  Deadlines<NodeId> deadlines_;
  std::map<NodeId, Duration> unheard_;  // neither heard nor reported yet, with the time that each gets
  std::set<NodeId> suspects_, unhurried_;
  Duration ordinary_{};  // the longest TTL and the grace, as of the election
  Instant expected_at_;
  Instant returning_until_ = Instant::min();  // no unheard node is reported before, unless it is a suspect
  std::deque<Instant> late_beats_;            // the newest
  Instant congested_since_, congested_until_ = Instant::min();
};

}  // namespace core::leader
