// SPDX-License-Identifier: MPL-2.0
// Forms or joins a cluster: does over RPC what core/server/cluster/forming.h decides, and logs which servers
// are missing.
//
// Every server we connect to is greeted before it gets any Raft message. A server of another cluster, which
// may have taken over an old address of ours, is refused then.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/server/raft_wire.h"
#include "agent/server/server_driver.h"
#include "core/server/cluster/forming.h"
#include "net/refusals.h"
#include "net/rpc/client_pool.h"
#include "net/rpc/dispatcher.h"
#include "net/uv/addresses/resolver.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

namespace agent::server {

// A sentence if `advertised` is no address of this machine. That is right behind a NAT, so it is for a server
// that finds no leader.
std::string foreign_address(const std::string& advertised);

class Formation {
 public:
  using Options = core::server::Forming::Options;

  // `driver`, `pool` and `wire` outlive it.
  Formation(net::uv::Loop& loop, ServerDriver& driver, net::rpc::ClientPool& pool, RaftWire& wire,
            Options options, core::Logger logger);

  // Adds "host:port" to the servers to greet, or removes it.
  void add(const std::string& peer);
  void forget(const std::string& peer) { forming_.forget(peer); }
  // Our address has changed: other servers reach us at `address` from now on.
  void move(std::string address);
  // Call when the leader has changed or was lost.
  void look();
  // This server leaves the cluster, so it does not ask to be added again.
  void leave() { forming_.leave(); }
  // Called by the pool for each new connection: refuses servers of other clusters.
  void vet(net::rpc::Connection& server, net::uv::Done<core::Unit> done);
  // Registers the handlers for greetings and for join requests.
  void serve(net::rpc::Dispatcher& dispatcher);

 private:
  using Forming = core::server::Forming;
  Forming::Known known() const {
    return {driver_.configuration(), driver_.cluster_id(), driver_.leads(), !driver_.has_leader()};
  }
  void arm();
  void act_on_due();
  void greet(const std::string& peer);
  void greet(const net::uv::Address& address);
  // A server of this cluster has said where it is, and which feature level it has.
  void note(const core::server::Greeting& greeting, const net::rpc::Hello& hello);
  core::Status judge(const core::server::Greeting& greeting, const net::uv::Address& address);
  void met(const core::server::Greeting& greeting, const net::uv::Address& address);
  void correct(core::raft::UpdateAddress correction);
  void ask_to_join(const net::uv::Address& member);
  void take_in(const core::server::JoinCluster& who, const net::rpc::Reply& reply);
  void pass_on(core::server::JoinCluster who, const net::rpc::Reply& reply);
  void tell_who_is_missing();
  std::size_t voters_reached();

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  net::rpc::ClientPool& pool_;
  RaftWire& wire_;
  core::Logger log_;
  Forming forming_;
  std::map<std::string, net::uv::Resolve> lookups_;  // of the current round
  net::Refusals refusals_;
  net::uv::Timer timer_, tell_timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
