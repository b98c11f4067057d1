// SPDX-License-Identifier: MPL-2.0
#include "core/leader/heartbeats.h"

#include <algorithm>
#include <utility>

#include "core/base/limits.h"

namespace core::leader {
namespace {

// So many late heartbeats within the grace period are not the fault of single machines.
constexpr std::size_t kLateBeatsOfCongestion = 32;
// A heartbeat is late once it has used up this part of the grace period.
constexpr int kGraceParts = 4;

}  // namespace

Duration HeartbeatTracker::ttl_for(std::size_t nodes) const {
  const auto spread = static_cast<std::int64_t>(static_cast<double>(nodes) / config_.max_per_second * 1e9);
  return std::max(config_.min_ttl, Duration(spread));
}

Duration HeartbeatTracker::beat(const NodeId& node, Instant now) {
  const auto due = unheard_.contains(node) ? std::nullopt : deadlines_.find(node);
  if (unheard_.erase(node) > 0)
    returning_until_ =
        std::min(now + std::max(config_.min_ttl, config_.grace), expected_at_ + limits::kNodesReturnMax);
  else if (due && now + config_.grace > *due + config_.grace / kGraceParts)
    note_late_beat(now);
  const auto least = ttl_for(deadlines_.size());
  auto ttl = least + rng_.jitter(least);
  // Two requests of a node can overtake each other, and the node may go by either answer.
  if (due && *due - config_.grace - now < 2 * least) ttl = std::max(ttl, *due - config_.grace - now);
  if (suspects_.contains(node)) ttl = short_ttl();
  deadlines_.set(node, now + ttl + config_.grace);
  return ttl;
}

void HeartbeatTracker::note_late_beat(Instant now) {
  late_beats_.push_back(now);
  if (late_beats_.size() < kLateBeatsOfCongestion) return;
  if (now - late_beats_.front() < config_.grace) note_congestion(config_.grace, now);
  late_beats_.pop_front();
}

// After a long stall the nodes have given up their requests, and send the next within a TTL.
void HeartbeatTracker::on_stalled(Duration length, Instant now) {
  note_congestion(std::min(length, 2 * ttl_for(deadlines_.size()) + config_.grace), now);
}

void HeartbeatTracker::note_congestion(Duration length, Instant now) {
  if (now >= congested_until_) congested_since_ = now;
  congested_until_ = std::max(congested_until_, now + length);
}

void HeartbeatTracker::expect(const std::map<NodeId, Duration>& nodes, Instant now) {
  expected_at_ = now;
  ordinary_ = 2 * ttl_for(nodes.size()) + config_.grace;
  for (const auto& [node, at_least] : nodes) {
    if (at_least < Duration::zero()) {
      deadlines_.set(node, now);
      continue;
    }
    unheard_[node] = std::max({at_least, config_.failover_ttl, ordinary_});
    set_first_deadline(node);
  }
}

void HeartbeatTracker::set_first_deadline(const NodeId& node) {
  const auto wait = unheard_.find(node);
  if (wait == unheard_.end()) return;
  const auto as_suspect = unhurried_.contains(node) ? ordinary_ : short_ttl() + config_.grace;
  deadlines_.set(node, expected_at_ + (suspects_.contains(node) ? as_suspect : wait->second));
}

void HeartbeatTracker::suspect(std::set<NodeId> nodes, std::set<NodeId> unhurried) {
  unhurried_ = std::move(unhurried);
  for (const auto& node : std::exchange(suspects_, std::move(nodes))) set_first_deadline(node);
  for (const auto& node : suspects_) set_first_deadline(node);
}

void HeartbeatTracker::forget(const NodeId& node) {
  deadlines_.erase(node);
  unheard_.erase(node);
}

std::vector<NodeId> HeartbeatTracker::take_expired(Instant now, Duration retry_in) {
  std::vector<NodeId> expired;
  const auto congested = std::min(congested_until_, congested_since_ + limits::kNodesReturnMax);
  for (auto& node : deadlines_.take_due(now)) {
    const auto spared = unheard_.contains(node) ? std::max(congested, returning_until_) : congested;
    if (now < spared && !suspects_.contains(node)) {
      deadlines_.set(node, spared);
      continue;
    }
    unheard_.erase(node);
    deadlines_.set(node, now + retry_in);
    expired.push_back(std::move(node));
  }
  return expired;
}

}  // namespace core::leader
