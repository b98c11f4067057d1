// SPDX-License-Identifier: MPL-2.0
// While this server leads: removes servers that left the cluster, by themselves or forced by an operator,
// from Raft's configuration. Failed servers stay in it, since they may come back.
//
// While RPC requires certificates, gossip is not believed, since its members need none. Servers that leave
// and operators then ask for the removal over RPC, and Autopilot removes those that Raft does not reach.
#pragma once

#include "agent/server/cluster/gossip_host.h"
#include "agent/server/server_driver.h"
#include "net/rpc/tls.h"
#include "net/uv/timer.h"

namespace agent::server {

class Departures {
 public:
  // All outlive it.
  Departures(net::uv::Loop& loop, ServerDriver& driver, const GossipHost& host, const net::rpc::Tls& tls,
             core::Logger logger);

  // Call when the leader has changed or a server has left.
  void look();

 private:
  void remove_one();

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  const GossipHost& host_;
  const net::rpc::Tls& tls_;
  core::Logger log_;
  bool removing_ = false;
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
