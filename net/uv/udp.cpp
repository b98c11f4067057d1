// SPDX-License-Identifier: MPL-2.0
#include "net/uv/udp.h"

#include <cstring>
#include <utility>

#include "core/base/limits.h"
#include "net/uv/error.h"
#include "net/uv/native.h"

namespace net::uv {

struct UdpSocket::State {
  uv_udp_t handle{};
  bool detached = false;
  bool v6 = false;
  bool connected = false;
  OnDatagram on_datagram;
  std::function<void(const core::Error&)> on_refused;

  void on_received(ssize_t n, const uv_buf_t* buffer, const sockaddr* from, unsigned flags) {
    if (!detached && n < 0 && on_refused) return on_refused(error_from(static_cast<int>(n), "udp"));
    // Null `from`: nothing was read. UV_UDP_PARTIAL: longer than 64 KiB, which no valid datagram is.
    if (detached || n < 0 || from == nullptr || (flags & UV_UDP_PARTIAL) != 0) return;
    if (on_datagram)
      on_datagram(core::ByteView(buffer->base, static_cast<std::size_t>(n)), from_sockaddr(from));
  }
  int receive() {
    return uv_udp_recv_start(
        &handle, [](uv_handle_t* h, std::size_t, uv_buf_t* out) { lend_read_buffer(h, out); },
        [](uv_udp_t* h, ssize_t size, const uv_buf_t* buffer, const sockaddr* sender, unsigned flags) {
          static_cast<State*>(h->data)->on_received(size, buffer, sender, flags);
        });
  }
};

namespace {

constexpr std::size_t kQueuedBytesMax = 4 * core::limits::kMiB;

struct SendRequest {
  uv_udp_send_t request{};
  core::Bytes datagram;
};

}  // namespace

namespace {

template <class State>
Owned<State> make_socket(Loop& loop, const sockaddr_storage& where) {
  Owned<State> state(new State);
  state->v6 = where.ss_family == AF_INET6;
  ASSERT(uv_udp_init(&loop.state().loop, &state->handle) == 0);
  state->handle.data = state.get();
  return state;
}

// The IPv4-mapped IPv6 address. A socket bound to :: serves both families, but needs addresses in this form.
sockaddr_storage mapped(const sockaddr_storage& v4) {
  const auto& from = reinterpret_cast<const sockaddr_in&>(v4);
  sockaddr_storage out{};
  auto& to = reinterpret_cast<sockaddr_in6&>(out);
  to.sin6_family = AF_INET6;
  to.sin6_port = from.sin_port;
  to.sin6_addr.s6_addr[10] = to.sin6_addr.s6_addr[11] = 0xff;
  std::memcpy(&to.sin6_addr.s6_addr[12], &from.sin_addr, sizeof from.sin_addr);
  return out;
}

}  // namespace

core::Result<UdpSocket> UdpSocket::bind(Loop& loop, const Address& address, OnDatagram on_datagram) {
  TRY(const auto where, to_sockaddr(address));
  auto state = make_socket<State>(loop, where);
  state->on_datagram = std::move(on_datagram);
  int status = uv_udp_bind(&state->handle, reinterpret_cast<const sockaddr*>(&where), 0);
  if (status == 0) status = state->receive();
  if (status < 0) return error_from(status, "bind udp " + to_string(address));
  return UdpSocket(std::move(state));
}

core::Result<UdpSocket> UdpSocket::connect(Loop& loop, const Address& to,
                                           std::function<void(const core::Error&)> on_refused,
                                           OnDatagram on_datagram) {
  TRY(const auto where, to_sockaddr(to));
  auto state = make_socket<State>(loop, where);
  state->on_refused = std::move(on_refused);
  state->on_datagram = std::move(on_datagram);
  state->connected = true;
  int status = uv_udp_connect(&state->handle, reinterpret_cast<const sockaddr*>(&where));
  if (status == 0) status = state->receive();
  if (status < 0) return error_from(status, "udp to " + to_string(to));
  return UdpSocket(std::move(state));
}

UdpSocket::UdpSocket(Owned<State> state) : state_(std::move(state)) {}
UdpSocket::UdpSocket(UdpSocket&&) noexcept = default;
UdpSocket& UdpSocket::operator=(UdpSocket&&) noexcept = default;
UdpSocket::~UdpSocket() = default;

core::Status UdpSocket::send(const Address& to, core::ByteView datagram) {
  TRY(auto where, to_sockaddr(to));
  if (state_->v6 && where.ss_family == AF_INET) where = mapped(where);
  const auto* address = state_->connected ? nullptr : reinterpret_cast<const sockaddr*>(&where);
  uv_buf_t buf = uv_buf_init(const_cast<char*>(datagram.data()), static_cast<unsigned>(datagram.size()));
  int status = uv_udp_try_send(&state_->handle, &buf, 1, address);
  if (status >= 0) return core::ok_status();
  if (status == UV_EAGAIN) {
    if (uv_udp_get_send_queue_size(&state_->handle) > kQueuedBytesMax)
      return core::Error{core::Errc::busy, "udp send queue is full"};
    auto* request = new SendRequest{{}, core::Bytes(datagram)};
    request->request.data = request;
    buf.base = request->datagram.data();
    status = uv_udp_send(&request->request, &state_->handle, &buf, 1, address,
                         [](uv_udp_send_t* r, int) { delete static_cast<SendRequest*>(r->data); });
    if (status == 0) return core::ok_status();
    delete request;
  }
  return error_from(status, "send to " + to_string(to));
}

Address UdpSocket::local() const {
  sockaddr_storage storage{};
  int size = sizeof storage;
  ASSERT(uv_udp_getsockname(&state_->handle, reinterpret_cast<sockaddr*>(&storage), &size) == 0);
  return from_sockaddr(reinterpret_cast<sockaddr*>(&storage));
}

}  // namespace net::uv
