// SPDX-License-Identifier: MPL-2.0
// Carries out commands on the leader: here while this server leads, else by sending them to the server that
// does. When, and whether again after an error, is decided by core/server/forwarding.h.
#pragma once

#include <functional>
#include <unordered_map>

#include "agent/server/raft_wire.h"
#include "agent/server/server_driver.h"
#include "core/server/forwarding.h"
#include "net/rpc/client_pool.h"
#include "net/rpc/dispatcher.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

namespace agent::server {

class Forwarder {
 public:
  // `driver` and `wire` outlive it. `rng`: see core::server::Forwarding.
  Forwarder(net::uv::Loop& loop, ServerDriver& driver, const net::rpc::PoolOptions& options, RaftWire& wire,
            core::Rng rng);
  ~Forwarder();

  // Carries out what other servers forward to this one.
  void serve(net::rpc::Dispatcher& dispatcher);
  void submit(core::server::Command&& command, ServerDriver::AnswerDone done,
              core::model::Origin origin = {});
  // Set by Secrets: encrypts the secrets in a command, or adds keys to it, before it is sent or logged. While
  // unset, such commands are refused.
  using Complete = std::function<void(core::server::Command, net::uv::Done<core::server::Command>)>;
  void complete_with(Complete complete) { complete_ = std::move(complete); }
  // Call when another server has become leader: retries held commands, and sends commands that wait for the
  // old leader's answer to the new one.
  void leader_changed();
  // Opens the connections that it will need if that server becomes the leader.
  void connect(const net::uv::Address& server);
  // Calls `done` once all commands submitted here are answered; at once if none is open.
  void when_idle(std::function<void()> done);

 private:
  using Ticket = core::server::Ticket;
  using Forwarding = core::server::Forwarding;
  struct Asked {
    core::server::Command command;
    ServerDriver::AnswerDone done;
    core::model::Origin origin = {};
    net::rpc::CallId call = 0;  // to the leader, while it runs
  };
  void submit_complete(core::server::Command&& command, ServerDriver::AnswerDone done,
                       core::model::Origin origin);
  void receive(const net::rpc::Inbound& inbound);
  void carry_out(const core::server::Forwarded& forwarded, const net::rpc::Reply& reply);
  void act(Ticket ticket, Forwarding::Move move);
  void send(Ticket ticket, Asked& asked, const Forwarding::Send& how);
  void settle(Ticket ticket, core::Result<core::server::Answer> answer);
  void finish(Ticket ticket, core::Result<core::server::Answer> answer);
  void act_on_due();
  net::rpc::ClientPool& pool_for(const core::server::Command& command);

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  // On connections of their own, they neither wait behind each other nor share limits, and Raft waits for
  // none.
  net::rpc::ClientPool heartbeats_, reports_, commands_;
  RaftWire& wire_;
  Forwarding forwarding_;
  std::unordered_map<Ticket, Asked> open_;  // commands that are not answered yet
  Ticket last_ticket_ = 0;
  std::function<void()> idle_;
  Complete complete_;
  net::uv::Timer retry_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
