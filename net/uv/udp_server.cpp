// SPDX-License-Identifier: MPL-2.0
#include "net/uv/udp_server.h"

#include <sys/socket.h>

#include <cstring>

#include "net/uv/error.h"
#include "net/uv/native.h"
#include "net/uv/pipe.h"

namespace net::uv {
namespace {

constexpr int kRequestsPerTurn = 32;  // then the loop's other work gets a turn

struct PacketInfoBuffer {
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(in6_pktinfo))> bytes{};
};

template <class Info>
Info packet_info(const cmsghdr& header) {
  Info info{};
  std::memcpy(&info, CMSG_DATA(&header), sizeof info);
  return info;
}

template <class Info>
void set_packet_info(msghdr& message, PacketInfoBuffer& buffer, int level, int type, const Info& info) {
  message.msg_control = buffer.bytes.data();
  message.msg_controllen = CMSG_SPACE(sizeof info);
  auto* header = CMSG_FIRSTHDR(&message);
  header->cmsg_level = level;
  header->cmsg_type = type;
  header->cmsg_len = CMSG_LEN(sizeof info);
  std::memcpy(CMSG_DATA(header), &info, sizeof info);
}

msghdr message_of(UdpServer::Route& route, iovec& data) {
  msghdr message{};
  message.msg_name = &route.peer;
  message.msg_namelen = route.peer_size;
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  return message;
}

}  // namespace

std::string UdpServer::Route::peer_ip() const {
  return from_sockaddr(reinterpret_cast<const sockaddr*>(&peer)).ip;
}

struct UdpServer::State {
  uv_poll_t handle{};
  bool detached = false;
  Descriptor socket{-1};  // closed with the block, after the handle
  OnRequest on_request;

  // Returns false if there is no request.
  bool receive() {
    auto& bytes = loop_of(reinterpret_cast<uv_handle_t*>(&handle)).read_buffer;
    Route route{.peer_size = sizeof(sockaddr_storage), .local = {}};
    iovec data{bytes.data(), bytes.size()};
    PacketInfoBuffer control;
    auto message = message_of(route, data);
    message.msg_control = control.bytes.data();
    message.msg_controllen = control.bytes.size();
    const auto size = ::recvmsg(socket.number(), &message, 0);
    if (size < 0) return false;
    route.peer_size = message.msg_namelen;
    if (const auto* header = CMSG_FIRSTHDR(&message); header != nullptr && header->cmsg_level == IPPROTO_IP)
      route.local = packet_info<in_pktinfo>(*header);
    else if (header != nullptr)
      route.local = packet_info<in6_pktinfo>(*header);
    on_request(core::ByteView(bytes.data(), static_cast<std::size_t>(size)), route);
    return true;
  }
};

core::Result<UdpServer> UdpServer::bind(Loop& loop, const Address& address, OnRequest on_request) {
  TRY(const auto where, to_sockaddr(address));
  const bool v6 = where.ss_family == AF_INET6;
  const int on = 1;
  Descriptor socket(::socket(where.ss_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (socket.number() < 0 ||
      ::setsockopt(socket.number(), v6 ? IPPROTO_IPV6 : IPPROTO_IP, v6 ? IPV6_RECVPKTINFO : IP_PKTINFO, &on,
                   sizeof on) != 0 ||
      ::bind(socket.number(), reinterpret_cast<const sockaddr*>(&where), sizeof where) != 0)
    return error_from(uv_translate_sys_error(errno), "bind udp " + to_string(address));
  Owned<State> state(new State);
  ASSERT(uv_poll_init(&loop.state().loop, &state->handle, socket.number()) == 0);
  state->handle.data = state.get();
  state->socket = std::move(socket);
  state->on_request = std::move(on_request);
  const auto on_readable = [](uv_poll_t* handle, int, int) {
    auto& self = *static_cast<State*>(handle->data);
    for (int i = 0; i < kRequestsPerTurn && !self.detached && self.receive(); ++i) {
    }
  };
  ASSERT(uv_poll_start(&state->handle, UV_READABLE, on_readable) == 0);
  return UdpServer(std::move(state));
}

UdpServer::UdpServer(Owned<State> state) : state_(std::move(state)) {}
UdpServer::UdpServer(UdpServer&&) noexcept = default;
UdpServer& UdpServer::operator=(UdpServer&&) noexcept = default;
UdpServer::~UdpServer() = default;

// Only the source address is fixed; the route picks the interface.
void UdpServer::reply(Route route, core::ByteView datagram) {
  iovec data{const_cast<char*>(datagram.data()), datagram.size()};
  PacketInfoBuffer control;
  auto message = message_of(route, data);
  if (auto* v4 = std::get_if<in_pktinfo>(&route.local)) {
    v4->ipi_ifindex = 0;
    set_packet_info(message, control, IPPROTO_IP, IP_PKTINFO, *v4);
  } else if (auto* v6 = std::get_if<in6_pktinfo>(&route.local)) {
    if (!IN6_IS_ADDR_LINKLOCAL(&v6->ipi6_addr)) v6->ipi6_ifindex = 0;
    set_packet_info(message, control, IPPROTO_IPV6, IPV6_PKTINFO, *v6);
  }
  (void)::sendmsg(state_->socket.number(), &message, 0);
}

Address UdpServer::local() const {
  sockaddr_storage storage{};
  socklen_t size = sizeof storage;
  ASSERT(::getsockname(state_->socket.number(), reinterpret_cast<sockaddr*>(&storage), &size) == 0);
  return from_sockaddr(reinterpret_cast<sockaddr*>(&storage));
}

}  // namespace net::uv
