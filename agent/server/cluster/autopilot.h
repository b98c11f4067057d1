// SPDX-License-Identifier: MPL-2.0
// While this server leads: promotes stable non-voters to voters, and forces servers that failed for good to
// leave gossip. Departures then removes those from Raft's configuration; where it does not believe
// gossip, they are removed here.
#pragma once

#include <optional>

#include "agent/config/config.h"
#include "agent/server/cluster/gossip_host.h"
#include "agent/server/server_driver.h"
#include "core/server/cluster/autopilot.h"
#include "core/server/cluster/peer_api.h"
#include "net/rpc/tls.h"
#include "net/uv/timer.h"

namespace agent::server {

class Autopilot {
 public:
  // `driver`, `host` and `tls` outlive it. `configured` holds until operators set something else. Followers
  // answer no more often than they get heartbeats, so they are given two `heartbeat` intervals at least.
  Autopilot(net::uv::Loop& loop, ServerDriver& driver, GossipHost& host, const net::rpc::Tls& tls,
            core::server::AutopilotSettings configured, core::Duration heartbeat, core::Logger logger);

  // Call when the leader or the set of servers has changed.
  void look();
  // This server's view; only the leader's own report says how the others do.
  core::server::AutopilotReport report() const;

 private:
  void round();
  core::server::ServerHealth judged(const core::raft::Peer& peer, const core::raft::StatusReport& raft) const;
  void promote(const core::ServerId& id);
  void remove(const core::ServerId& id);

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  GossipHost& host_;
  const net::rpc::Tls& tls_;
  core::server::AutopilotSettings configured_;
  core::Duration contact_least_;
  core::server::Autopilot rules_;
  core::Logger log_;
  bool promoting_ = false, removing_ = false;
  std::optional<core::Instant> leading_since_;
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

// The autopilot settings of the configuration.
core::server::AutopilotSettings autopilot_config(const config::Config& config);

}  // namespace agent::server
