// SPDX-License-Identifier: MPL-2.0
// Carries out what operators ask of the set of servers: remove one, make another one the leader, or tell how
// they do. Only the leader can do it; other servers forward the request to it.
#pragma once

#include <functional>
#include <utility>

#include "agent/server/cluster/leader_requests.h"
#include "agent/server/server_driver.h"
#include "core/server/cluster/peer_api.h"
#include "net/rpc/dispatcher.h"
#include "net/uv/lifetime.h"

namespace agent::server {

class Membership {
 public:
  // All outlive it.
  Membership(net::uv::Loop& loop, ServerDriver& driver, net::rpc::ClientPool& pool, RaftWire& wire)
      : driver_(driver), requests_(loop, driver, pool, wire) {}

  // Answered once the removal is committed. Errors: no_leader, not_found (no such server), busy (another
  // change is under way), unavailable.
  void remove(core::server::RemoveServer which, net::uv::Done<core::Unit> done);
  // Answered when the other server leads, or when an election timeout has passed without that. Errors as for
  // remove(), and timeout.
  void hand_over(core::server::HandOver ask, net::uv::Done<core::server::HandedOver> done);
  // How the leader judges the servers. Errors: no_leader, unavailable.
  void report(core::server::AskAutopilot ask, net::uv::Done<core::server::AutopilotReport> done);
  // The result of report() while this server leads.
  void report_with(std::function<core::server::AutopilotReport()> report) { report_ = std::move(report); }
  // Registers the handlers for requests that other servers forward.
  void serve(net::rpc::Dispatcher& dispatcher);

 private:
  template <class Answer, class Ask>
  void on_leader(Ask ask, net::uv::Done<Answer> done);
  template <class Answer, class Ask>
  void serve(net::rpc::Dispatcher& dispatcher);
  // As the leader.
  void carry_out(const core::server::RemoveServer& which, net::uv::Done<core::Unit> done);
  void carry_out(const core::server::HandOver& ask, net::uv::Done<core::server::HandedOver> done);
  void carry_out(const core::server::AskAutopilot& ask, net::uv::Done<core::server::AutopilotReport> done);
  // The peer with that id or address. Errc::not_found in Nomad's words.
  core::Result<core::raft::Peer> find(const core::server::ServerName& name) const;

  ServerDriver& driver_;
  LeaderRequests requests_;
  std::function<core::server::AutopilotReport()> report_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
