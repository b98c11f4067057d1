// SPDX-License-Identifier: MPL-2.0
// Takes requests that are not commands, but that only the leader can carry out, to the leader. Like commands,
// they wait while there is none; core/server/forwarding.h decides.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "agent/server/raft_wire.h"
#include "agent/server/server_driver.h"
#include "core/server/forwarding.h"
#include "net/rpc/client_pool.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

namespace agent::server {

class LeaderRequests {
 public:
  struct Request {
    bool passed_on = false;  // by another server: it is not sent any further
    net::rpc::Method method{};
    core::Bytes body;  // for the leader, if that is another server
    net::rpc::CallOptions options;
    // Exactly one of these is called.
    std::function<void()> carry_out;      // this server leads
    net::uv::Done<core::Bytes> answered;  // by the leader; or why none has answered
  };

  // All outlive it.
  LeaderRequests(net::uv::Loop& loop, const ServerDriver& driver, net::rpc::ClientPool& pool, RaftWire& wire);

  void submit(Request request);

 private:
  using Ticket = core::server::Ticket;
  using Forwarding = core::server::Forwarding;
  struct Open {
    Request request;
    std::optional<core::Error> failure;  // of the last attempt
  };
  void act(Ticket ticket, Forwarding::Move move);
  void send(Ticket ticket);
  void settle(Ticket ticket, core::Result<core::Bytes> answer);
  Request close(Ticket ticket);
  void act_on_due();

  net::uv::Loop& loop_;
  const ServerDriver& driver_;
  net::rpc::ClientPool& pool_;
  RaftWire& wire_;
  Forwarding forwarding_{core::Rng(0)};  // these requests have no ids
  std::map<Ticket, Open> open_;
  Ticket last_ticket_ = 0;
  net::uv::Timer retry_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
