// SPDX-License-Identifier: MPL-2.0
// HTTP/1.1 server: keep-alive, pipelining answered in order, chunked streams, limits, timeouts, and
// a cap on connections per client address. An idle connection costs about a kilobyte.
#pragma once

#include <functional>
#include <memory>

#include "core/base/time.h"
#include "net/http/message.h"
#include "net/http/server/parser.h"
#include "net/http/server/responder.h"
#include "net/tls/context.h"
#include "net/uv/address.h"
#include "net/uv/loop.h"
#include "net/uv/stream.h"

namespace net::http {

using Handler = std::function<void(Request, Responder)>;

struct ServerOptions {
  std::size_t connections_per_address_max = 100;  // 0: no limit
  RequestParser::Limits limits = {};
  core::Duration idle_timeout =
      std::chrono::minutes(5);  // between requests, and for a client that stops reading
  core::Duration request_timeout = std::chrono::seconds(60);  // from a request's first byte to its last
  tls::ContextPtr tls = {};                                   // null: connections are not encrypted
  core::Duration handshake_timeout = std::chrono::seconds(5);
  // Told of connections that did not get beyond the TLS handshake.
  std::function<void(const uv::Address& peer, const core::Error& why)> on_bad_handshake = {};
};

class Server {
 public:
  struct State;

  // `handler` is called on the loop, once per request. It must not destroy the server.
  Server(uv::Loop& loop, Handler handler, ServerOptions options = {});
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;
  ~Server();

  // Starts accepting; may be called for several addresses. Returns the address with the port taken.
  core::Result<uv::Address> listen(const uv::Address& address);
  // Serves a connection that something else has accepted. `from`: the client, by whose `ip` connections are
  // counted.
  void serve(uv::Stream stream, const uv::Address& from);
  // Applies to new connections only.
  void set_connections_per_address_max(std::size_t max);
  // The same. REQUIRES: there was a `tls` from the start.
  void set_tls(tls::ContextPtr tls);
  std::size_t connections() const;

 private:
  std::unique_ptr<State> state_;
};

}  // namespace net::http
