// SPDX-License-Identifier: MPL-2.0
// Which nodes are alive. Each has to send a heartbeat within its time to live, which grows with the cluster
// to limit the rate of heartbeats. A node that is late by more than `grace` is reported.
#pragma once

#include <optional>
#include <vector>

#include "core/base/containers/deadlines.h"
#include "core/base/id.h"
#include "core/base/rng.h"

namespace core::leader {

struct HeartbeatConfig {
  Duration min_ttl = 10s;
  double max_per_second = 2000.0;  // over all nodes; docs/decisions says why not 50
  Duration grace = 10s;
  Duration failover_ttl = 300s;  // given to every node when leadership changes
};

class HeartbeatTracker {
 public:
  HeartbeatTracker(HeartbeatConfig config, Rng rng) : config_(config), rng_(rng) {}

  // The node sent a heartbeat. Returns the time to live that it is told: uniform in [ttl, 2 ttl) with ttl =
  // max(min_ttl, nodes / max_per_second); its deadline is that plus the grace.
  Duration beat(const NodeId& node, Instant now);
  // A new leader does not know when nodes last sent heartbeats: each gets the failover time to find it.
  void expect(const NodeId& node, Instant now) { deadlines_.set(node, now + config_.failover_ttl); }
  void forget(const NodeId& node) { deadlines_.erase(node); }
  // The node is late, but is not to be reported again before `at`.
  void look_again(const NodeId& node, Instant at) { deadlines_.set(node, at); }
  // Nodes whose deadline passed, ordered by time, then id. They are due again after `retry_in`, so that a
  // failed attempt to mark them down is repeated, until beat() or forget().
  std::vector<NodeId> take_expired(Instant now, Duration retry_in);
  std::optional<Instant> next_deadline() const { return deadlines_.next(); }
  std::size_t size() const { return deadlines_.size(); }

 private:
  HeartbeatConfig config_;
  Rng rng_;
  Deadlines<NodeId> deadlines_;
};

}  // namespace core::leader
