// SPDX-License-Identifier: MPL-2.0
// Tunnels to the HTTP API of nodes, for this agent and for those that ask it. A node is connected to one
// server only. If that is not this one, all other servers of the region are asked at once, and the one that
// has the node passes the bytes on:
//
//   [client ──>] this server [──> other server] ──> node
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "core/base/id.h"
#include "net/rpc/client_pool.h"
#include "net/rpc/dispatcher.h"
#include "net/uv/lifetime.h"
#include "net/uv/splice.h"

namespace agent::server {

class NodeTunnels {
 public:
  struct Hooks {
    std::function<net::rpc::Connection*(const core::NodeId&)> connection_of;  // null: not connected here
    std::function<std::vector<net::uv::Address>()> other_servers;
    std::function<core::Status(const core::NodeId&, const std::string& secret)> authenticate;
  };

  // `options`: for connections to other servers. They are its own, so that Raft does not wait behind a file.
  NodeTunnels(net::uv::Loop& loop, net::rpc::PoolOptions options, core::Rng rng, Hooks hooks)
      : loop_(loop), hooks_(std::move(hooks)), pool_(loop, std::move(options), rng) {}

  void serve(net::rpc::Dispatcher& dispatcher);
  // Fails if no server has the node, or the node is of a release without tunnels.
  void open(const core::NodeId& node, net::uv::Done<net::uv::Stream> done);

 private:
  void open_here(const core::NodeId& node, net::uv::Done<net::uv::Stream> done);
  void open_elsewhere(const core::NodeId& node, net::uv::Done<net::uv::Stream> done);
  void on_request(const net::rpc::Inbound& inbound);
  void join(const net::rpc::Reply& asker, core::Result<net::uv::Stream> onward);

  net::uv::Loop& loop_;
  Hooks hooks_;
  net::rpc::ClientPool pool_;
  std::uint64_t last_joint_ = 0;
  std::map<std::uint64_t, net::uv::Splice> joints_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
