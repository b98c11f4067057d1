// SPDX-License-Identifier: MPL-2.0
// Connects to an HTTP server: over the request's detour, TCP or a unix socket, encrypted if there is a TLS
// context. Private to the clients.
#pragma once

#include <optional>

#include "core/base/time.h"
#include "net/http/client/client.h"
#include "net/tls/handshake.h"
#include "net/uv/addresses/dial.h"
#include "net/uv/lifetime.h"
#include "net/uv/unix_socket.h"

namespace net::http {

class Connect {
 public:
  // A host that begins with "/" is the path of a unix socket. `done` is called once and may destroy this
  // object, which cancels the attempt otherwise.
  Connect(uv::Loop& loop, uv::HostPort server, const Outgoing& request, core::Duration timeout,
          uv::Done<uv::Stream> done);
  Connect(const Connect&) = delete;
  Connect& operator=(const Connect&) = delete;

 private:
  void dial();
  void on_connected(core::Result<uv::Stream> made);

  uv::Loop& loop_;
  uv::HostPort server_;
  tls::ContextPtr tls_;
  core::Duration timeout_;
  uv::Done<uv::Stream> done_;
  std::optional<uv::Dial> dial_;
  std::optional<uv::UnixConnect> connecting_;
  std::optional<tls::Handshake> handshake_;
  uv::Lifetime lifetime_;
};

inline bool is_socket_path(const uv::HostPort& server) { return server.host.starts_with('/'); }
// The Host header of a request to the server.
inline std::string host_header(const uv::HostPort& server) {
  return is_socket_path(server) ? "localhost" : uv::join_host_port(server.host, server.port);
}

}  // namespace net::http
