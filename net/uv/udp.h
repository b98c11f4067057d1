// SPDX-License-Identifier: MPL-2.0
// Sends and receives datagrams. Sending never blocks: datagrams that the kernel does not accept at once are
// queued up to a limit, then refused. Callers must tolerate lost datagrams anyway.
#pragma once

#include <functional>

#include "core/base/bytes.h"
#include "net/uv/address.h"
#include "net/uv/handle.h"
#include "net/uv/loop.h"

namespace net::uv {

class UdpSocket {
 public:
  struct State;
  // The bytes are valid only during the call.
  using OnDatagram = std::function<void(core::ByteView, const Address& from)>;

  // Port 0 picks a free one. Errors as for TcpListener.
  static core::Result<UdpSocket> bind(Loop& loop, const Address& address, OnDatagram on_datagram);
  // For one destination only. `on_refused` is called each time the destination reports that the
  // port is closed (ICMP).
  static core::Result<UdpSocket> connect(Loop& loop, const Address& to,
                                         std::function<void(const core::Error&)> on_refused,
                                         OnDatagram on_datagram = {});
  UdpSocket(UdpSocket&&) noexcept;
  UdpSocket& operator=(UdpSocket&&) noexcept;
  ~UdpSocket();

  // Errc::busy: too much is queued. Ok means only that the kernel or the queue has accepted it. REQUIRES:
  // bound, not connected; or connected to `to`.
  core::Status send(const Address& to, core::ByteView datagram);
  Address local() const;

 private:
  explicit UdpSocket(Owned<State> state);
  Owned<State> state_;
};

}  // namespace net::uv
