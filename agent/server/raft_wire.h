// SPDX-License-Identifier: MPL-2.0
// Carries Raft's messages between servers. Each message is a one-way notice on the connection that its sender
// opened, so messages to one peer stay in order. A message that cannot be sent is dropped, since Raft repeats
// itself; only the newest message to a peer is kept until there is a connection. This matters for elections:
// followers do not talk to each other until their leader is gone, so the first vote request finds no
// connection. If it were dropped, the vote would be requested again only after another election timeout.
//
// Peers are identified by id. Each has up to two names: the one it announces itself, and the one in the
// Raft configuration. All addresses of both are tried in turn; a lost or failed connection moves on to the
// next. So even if all servers come back with new addresses, they can elect a leader, which then updates
// the configuration. If a message reaches the wrong server, that does no harm: each server answers under
// its own id.
//
// A server that is not in the configuration is answered at the address it announced. That is true of every
// other server while this one has no configuration yet.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/log.h"
#include "core/raft/io.h"
#include "net/rpc/client_pool.h"
#include "net/rpc/dispatcher.h"
#include "net/uv/addresses/resolver.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"

namespace agent::server {

class RaftWire {
 public:
  struct Hooks {
    std::function<void(core::raft::Received)> on_received;
    std::function<void(const core::ServerId&)> on_unreachable;  // its connection broke or could not be made
  };

  // `address`: where others reach us. `pool` outlives the wire, which sets its on_up and on_down.
  RaftWire(net::uv::Loop& loop, net::rpc::ClientPool& pool, core::ServerId self, std::string address,
           Hooks hooks, core::Logger logger);

  // Our address has changed: other servers reach us at `address` from now on.
  void move(std::string address) { address_ = std::move(address); }
  // Server `id` announced `address`, by gossip, in a greeting or in a Raft message.
  void heard(const core::ServerId& id, const std::string& address);
  // Registers the handler for messages from other servers.
  void serve(net::rpc::Dispatcher& dispatcher);
  // Takes the peers and their addresses from a new configuration.
  void use(const core::raft::Configuration& configuration);
  void send(const core::raft::Envelope& envelope);
  // The address at which a peer is being dialed; nullopt if it is unknown or not resolved yet.
  std::optional<net::uv::Address> find(const core::ServerId& id);
  // The same for all other servers of the configuration.
  std::vector<net::uv::Address> others();

 private:
  struct Place {
    std::string text;      // its "host:port" in the configuration
    std::string heard;     // what the server announced, if that differs from `text`
    bool at_heard = true;  // `addresses` are those of `heard`, not of `text`
    std::vector<net::uv::Address> addresses;
    std::size_t next = 0;                    // index of the address that is dialed
    std::optional<net::uv::Resolve> lookup;  // under way
    core::Bytes unsent;                      // the newest message, while there is no connection for it

    const std::string& wanted() const { return heard.empty() || !at_heard ? text : heard; }
    std::optional<net::uv::Address> address() const {
      return next < addresses.size() ? std::optional(addresses[next]) : std::nullopt;
    }
    void look_anew();
    bool turn();
  };
  void receive(core::ByteView body);
  Place* look_up(const core::ServerId& id);
  void reached(const net::uv::Address& address);
  void lost(const net::uv::Address& address);
  void resolve(const core::ServerId& id, Place& place);
  void send_unsent(const core::ServerId& id);

  net::uv::Loop& loop_;
  net::rpc::ClientPool& pool_;
  core::ServerId self_;
  std::string address_;
  Hooks hooks_;
  core::Logger log_;
  std::map<core::ServerId, Place> places_;     // servers in the configuration
  std::map<core::ServerId, Place> strangers_;  // other servers that sent us messages, at most kRaftPeersMax
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
