// SPDX-License-Identifier: MPL-2.0
// The RPC port: accepts connections, passes requests to RpcService and returns its answers.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "agent/server/rpc_service.h"
#include "core/base/log.h"
#include "net/refusals.h"
#include "net/rpc/dispatcher.h"
#include "net/rpc/server.h"
#include "net/uv/lifetime.h"

namespace agent::server {

class RpcListener {
 public:
  // `service` outlives the listener. `serve_peers` registers the methods that other servers may call.
  static core::Result<std::unique_ptr<RpcListener>> listen(
      net::uv::Loop& loop, const net::uv::Address& address, net::rpc::ServerOptions options,
      RpcService& service, const std::function<void(net::rpc::Dispatcher&)>& serve_peers,
      core::Logger logger);

  net::rpc::Dispatcher& dispatcher() { return dispatcher_; }
  // `tell` is called when another server has connected.
  void on_server(std::function<void()> tell) { on_server_ = std::move(tell); }
  // Sends the new list of servers to all connected clients.
  void servers_changed();
  // The connection on which the node has subscribed to its allocations last; null if there is none. A
  // duplicate of the node does not count.
  net::rpc::Connection* connection_of(const core::NodeId& node);
  // Call when the TLS settings have changed.
  void close_unfit() { server_->close_unfit(); }
  std::size_t connections() const { return server_->connections(); }

 private:
  RpcListener(net::uv::Loop& loop, RpcService& service, core::Logger logger)
      : loop_(loop), service_(service), log_(std::move(logger)) {}
  void on_request(net::rpc::Inbound inbound);
  void on_watch(net::rpc::Inbound inbound);
  core::Status open_watch(core::ByteView body, net::rpc::PeerId peer, const net::rpc::Reply& reply);
  void end_watch(std::uint64_t number);
  void turned_away(const std::string& sentence, const net::uv::Address& from, const core::Error& error);

  net::uv::Loop& loop_;
  RpcService& service_;
  core::Logger log_;
  std::string region_;
  std::function<void()> on_server_;
  std::map<std::pair<std::string, core::Errc>, net::Refusals> refusals_;  // each kind is logged separately
  net::rpc::Dispatcher dispatcher_;
  std::uint64_t next_watch_ = 1;
  std::map<std::uint64_t, std::unique_ptr<RpcService::Watch>> watches_;
  std::map<std::pair<core::NodeId, std::uint64_t>, net::rpc::PeerId> watchers_;  // by node and watch
  std::unique_ptr<net::rpc::Server> server_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
