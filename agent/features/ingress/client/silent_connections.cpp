// SPDX-License-Identifier: MPL-2.0
#include "agent/features/ingress/client/silent_connections.h"

#include <netinet/in.h>
#include <netinet/tcp.h>

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>

#include <cerrno>
#include <cstddef>
#include <cstring>

#include "agent/client/networks/netlink.h"

namespace agent::client {
namespace {

// Offsets in the kernel's tcp_info. glibc's tcp_info ends before these fields, and its header conflicts with
// the kernel's.
constexpr std::size_t kTcpBytesReceivedAt = 128, kTcpDataSegmentsOutAt = 156;

std::optional<core::client::TcpCounters> tcp_counters(const inet_diag_sockid& id, std::string_view info) {
  std::uint64_t received = 0;
  std::uint32_t segments = 0, milliseconds = 0;
  if (info.size() < kTcpDataSegmentsOutAt + sizeof segments) return std::nullopt;
  std::memcpy(&received, &info[kTcpBytesReceivedAt], sizeof received);
  std::memcpy(&segments, &info[kTcpDataSegmentsOutAt], sizeof segments);
  std::memcpy(&milliseconds, &info[offsetof(tcp_info, tcpi_last_data_sent)], sizeof milliseconds);
  return {{ntohs(id.idiag_sport), received, segments, std::chrono::milliseconds(milliseconds)}};
}

// The sockets that match `asked`, and are silent.
core::Result<std::vector<inet_diag_sockid>> find_silent(netlink::Socket& socket,
                                                        const inet_diag_req_v2& asked,
                                                        const core::client::ProxyListener& proxy,
                                                        core::WallTime now) {
  std::vector<inet_diag_sockid> out;
  const auto note = [&](std::string_view reply, const netlink::Attributes& attributes) {
    inet_diag_msg one{};
    std::memcpy(&one, reply.data(), sizeof one);
    const auto counters = tcp_counters(one.id, attributes.bytes(INET_DIAG_INFO));
    if (counters && is_silent(*counters, proxy, now)) out.push_back(one.id);
  };
  std::string header(netlink::bytes_of(asked));
  header.resize(sizeof(inet_diag_msg));  // the size of the replies' header
  netlink::Request request(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, header);
  TRY(socket.ask(request, "list the proxy's connections", 0, note));
  return out;
}

}  // namespace

core::Status close_silent_connections(const core::client::ProxyListener& proxy, core::WallTime now) {
  TRY(auto socket, netlink::Socket::open(NETLINK_SOCK_DIAG));
  for (const int family : {AF_INET, AF_INET6})
    for (const auto port : {proxy.http_port, proxy.https_port}) {
      inet_diag_req_v2 asked{};
      asked.sdiag_family = static_cast<std::uint8_t>(family);
      asked.sdiag_protocol = IPPROTO_TCP;
      asked.idiag_ext = 1 << (INET_DIAG_INFO - 1);
      asked.idiag_states = 1 << TCP_ESTABLISHED;
      asked.id.idiag_sport = htons(static_cast<std::uint16_t>(port));
      TRY(const auto silent, find_silent(socket, asked, proxy, now));
      for (const auto& id : silent) {
        asked.id = id;  // has the socket's cookie, so it cannot match the listener or a later connection
        netlink::Request request(SOCK_DESTROY, 0, netlink::bytes_of(asked));
        TRY(socket.ask(request, "close a silent connection", ENOENT));
      }
    }
  return core::ok_status();
}

}  // namespace agent::client
