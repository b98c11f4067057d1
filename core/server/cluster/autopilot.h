// SPDX-License-Identifier: MPL-2.0
// Which servers the leader promotes to voters and which it removes, without an operator. Rules and defaults
// are those of Nomad's autopilot:
//
//  - a server is healthy while gossip does not report it as failed, it answered the leader lately, and its
//    log is nearly as long as the leader's;
//  - a non-voter that has been healthy for `stabilization_time` becomes a voter;
//  - a server that has been failed for that long is removed. Of the voters at most (voters - 1) / 2 are
//    removed, or none: if more have failed, a majority may be alive on the other side of a network partition.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/id.h"
#include "core/base/time.h"
#include "core/raft/raft.h"
#include "core/server/cluster/autopilot_settings.h"

namespace core::server {

class Autopilot {
 public:
  using Config = AutopilotSettings;
  // What gossip reports of a server. A server that gossip does not know is judged by Raft alone, and never
  // removed.
  struct Heard {
    bool lives = true;
    Instant since{};
  };
  struct Advice {
    std::vector<ServerId> promote, take_out;
    friend bool operator==(const Advice&, const Advice&) = default;
  };

  explicit Autopilot(Config config) : config_(std::move(config)) {}
  // Decides by these settings from now on.
  void use(Config config) { config_ = std::move(config); }

  // To be called by the leader at regular intervals: how long a server has been healthy is known from these
  // calls alone.
  Advice look(const raft::StatusReport& raft, const std::map<ServerId, Heard>& gossip, Instant now);
  // Since when the server, another than this one, has been healthy; unset if it was not at the last look().
  std::optional<Instant> healthy_since(const ServerId& id) const;
  // This server is no longer the leader: forgets what it observed.
  void rest();

 private:
  bool in_contact(const raft::PeerStatus& peer, Instant now) const;
  bool stable(const ServerId& id, Instant now) const;
  std::vector<ServerId> dead(const raft::StatusReport& raft, const std::map<ServerId, Heard>& gossip,
                             Instant now) const;

  Config config_;
  std::optional<Instant> watching_since_;
  std::map<ServerId, Instant> healthy_since_;
};

// For gossip that may be forged: a server counts as failed only since Raft last heard from it.
void doubt_gossip(std::map<ServerId, Autopilot::Heard>& gossip, const raft::StatusReport& raft,
                  Instant leading_since);

}  // namespace core::server
