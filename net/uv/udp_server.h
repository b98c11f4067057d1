// SPDX-License-Identifier: MPL-2.0
// Answers datagrams from the address that they were sent to. A socket that is bound to all addresses
// otherwise sends from the one that the route picks, and resolvers drop such answers (RFC 2181, 4.1). libuv's
// UDP handles do not report the destination, so this polls a socket of its own.
#pragma once

#include <netinet/in.h>

#include <functional>
#include <variant>

#include "core/base/bytes.h"
#include "net/uv/address.h"
#include "net/uv/handle.h"
#include "net/uv/loop.h"

namespace net::uv {

class UdpServer {
 public:
  struct State;
  // Both ends of a request.
  struct Route {
    sockaddr_storage peer{};
    socklen_t peer_size = 0;
    std::variant<std::monostate, in_pktinfo, in6_pktinfo> local;
    std::string peer_ip() const;
  };
  // The bytes are valid only during the call.
  using OnRequest = std::function<void(core::ByteView, const Route&)>;

  // Port 0 picks a free one. Errors as for TcpListener.
  static core::Result<UdpServer> bind(Loop& loop, const Address& address, OnRequest on_request);
  UdpServer(UdpServer&&) noexcept;
  UdpServer& operator=(UdpServer&&) noexcept;
  ~UdpServer();

  // A reply that the kernel does not accept at once is dropped.
  void reply(Route route, core::ByteView datagram);
  Address local() const;

 private:
  explicit UdpServer(Owned<State> state);
  Owned<State> state_;
};

}  // namespace net::uv
