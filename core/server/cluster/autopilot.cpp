// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/autopilot.h"

#include <algorithm>

namespace core::server {

Status check(const AutopilotSettings& settings) {
  if (settings.last_contact_threshold < Duration::zero())
    return invalid("LastContactThreshold must not be negative");
  if (settings.stabilization_time < Duration::zero())
    return invalid("ServerStabilizationTime must not be negative");
  if (settings.redundancy_zones)
    return invalid("EnableRedundancyZones is not supported: this release has no redundancy zones");
  if (settings.custom_upgrades)
    return invalid("EnableCustomUpgrades is not supported: upgrades never migrate servers");
  return Unit{};
}

void Autopilot::rest() {
  watching_since_.reset();
  healthy_since_.clear();
}

bool Autopilot::in_contact(const raft::PeerStatus& peer, Instant now) const {
  return peer.heard_at && now - *peer.heard_at <= config_.last_contact_threshold;
}

std::optional<Instant> Autopilot::healthy_since(const ServerId& id) const {
  const auto since = healthy_since_.find(id);
  return since == healthy_since_.end() ? std::nullopt : std::optional(since->second);
}

// A leader that has watched for less than `stabilization_time` cannot know who was healthy for that long.
// Until then every server that is healthy counts as stable.
bool Autopilot::stable(const ServerId& id, Instant now) const {
  const auto since = healthy_since_.find(id);
  if (since == healthy_since_.end()) return false;
  return now - *watching_since_ < config_.stabilization_time ||
         now - since->second >= config_.stabilization_time;
}

Autopilot::Advice Autopilot::look(const raft::StatusReport& raft, const std::map<ServerId, Heard>& gossip,
                                  Instant now) {
  if (!watching_since_) watching_since_ = now;
  Advice advice;
  for (const auto& peer : raft.peers) {
    const auto heard = gossip.find(peer.peer.id);
    const bool lives = heard == gossip.end() || heard->second.lives;
    const bool healthy = lives && in_contact(peer, now) &&
                         peer.match.value + config_.max_trailing_logs >= raft.last.index.value;
    if (healthy)
      healthy_since_.try_emplace(peer.peer.id, now);
    else
      healthy_since_.erase(peer.peer.id);
    if (!peer.peer.voter && stable(peer.peer.id, now)) advice.promote.push_back(peer.peer.id);
  }
  std::erase_if(healthy_since_,
                [&](const auto& server) { return raft.configuration.find(server.first) == nullptr; });
  if (config_.cleanup_dead_servers) advice.take_out = dead(raft, gossip, now);
  return advice;
}

std::vector<ServerId> Autopilot::dead(const raft::StatusReport& raft, const std::map<ServerId, Heard>& gossip,
                                      Instant now) const {
  std::vector<ServerId> out;
  std::size_t dead_voters = 0;
  for (const auto& peer : raft.peers) {
    const auto heard = gossip.find(peer.peer.id);
    const bool failed = heard != gossip.end() && !heard->second.lives &&
                        now - heard->second.since >= config_.stabilization_time;
    // A server that came back with an empty disk has a new id, and gossip has forgotten the old one.
    const bool replaced =
        heard == gossip.end() && std::ranges::any_of(raft.peers, [&](const raft::PeerStatus& other) {
          return other.peer.id != peer.peer.id && other.peer.address == peer.peer.address &&
                 stable(other.peer.id, now);
        });
    if ((!failed && !replaced) || in_contact(peer, now)) continue;
    out.push_back(peer.peer.id);
    dead_voters += peer.peer.voter;
  }
  const auto voters = raft.configuration.voters();
  const bool too_many = dead_voters > (voters - 1) / 2 || voters - dead_voters < config_.min_quorum;
  if (too_many) std::erase_if(out, [&](const ServerId& id) { return raft.configuration.is_voter(id); });
  return out;
}

void doubt_gossip(std::map<ServerId, Autopilot::Heard>& gossip, const raft::StatusReport& raft,
                  Instant leading_since) {
  for (const auto& peer : raft.peers)
    if (const auto heard = gossip.find(peer.peer.id); heard != gossip.end())
      heard->second.since = std::max(heard->second.since, peer.heard_at.value_or(leading_since));
}

}  // namespace core::server
