// SPDX-License-Identifier: MPL-2.0
// Accepts RPC connections and passes their requests to a Dispatcher. Connections can be found by their
// PeerId, so that a server can send requests to a client that is connected to it.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "net/rpc/connection.h"
#include "net/rpc/dispatcher.h"
#include "net/uv/address.h"

namespace net::rpc {

struct ServerOptions {
  Hello hello;
  std::shared_ptr<const secure::Credentials> credentials = {};  // null: not encrypted
  std::size_t connections_per_address_max = 100;                // 0: no limit
  core::Duration handshake_timeout = std::chrono::seconds(5);   // until a peer has introduced itself
  std::vector<Method> reserved = {};                            // see Connection::Options
  std::shared_ptr<const Tls> tls = {};                          // null: TLS is off
};

class Server {
 public:
  struct State;

  // `dispatcher` must outlive the server.
  Server(uv::Loop& loop, const Dispatcher& dispatcher, ServerOptions options);
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;
  ~Server();

  // Starts accepting; may be called for several addresses. Returns the address with the port taken.
  core::Result<uv::Address> listen(const uv::Address& address);

  // Null once the peer is gone, so call it each time instead of keeping the pointer.
  Connection* find(PeerId peer);
  // Visits all peers that have introduced themselves. `visit` must not close any.
  void each(const std::function<void(Connection&)>& visit) const;
  // Closes the connections that the TLS settings no longer admit. Call it when they have changed.
  void close_unfit();
  // Called when a peer has introduced itself; on_gone when such a peer disconnects.
  void on_peer(std::function<void(const Peer&)> fn);
  void on_gone(std::function<void(const Peer&, const core::Error&)> fn);
  // Called when a connection is refused: another protocol, a wrong key or certificate, or another cluster.
  void on_refused(std::function<void(const uv::Address&, const core::Error&)> fn);
  std::size_t connections() const;

 private:
  std::unique_ptr<State> state_;
};

}  // namespace net::rpc
