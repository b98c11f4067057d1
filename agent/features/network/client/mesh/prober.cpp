// SPDX-License-Identifier: MPL-2.0
#include "agent/features/network/client/mesh/prober.h"

#include <arpa/inet.h>
#include <netinet/ip.h>
#include <netinet/ip_icmp.h>
#include <sys/socket.h>

#include <array>

#include "agent/features/network/client/mesh/host_links.h"

namespace agent::client::mesh {
namespace {

constexpr std::uint16_t kProbeId = 4646;

posix::Descriptor open_probe_socket(std::uint32_t link) {
  posix::Descriptor socket(::socket(AF_INET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_ICMP));
  const auto set = [&](int level, int option, std::uint32_t value) {
    return ::setsockopt(socket.number(), level, option, &value, sizeof value) == 0;
  };
  set(SOL_SOCKET, SO_RCVBUFFORCE, 2U << 20U);
  set(SOL_SOCKET, SO_SNDBUFFORCE, 2U << 20U);
  // Forbid fragmentation, and ignore the route's MTU, since the probes are meant to measure it.
  const bool fit =
      set(SOL_SOCKET, SO_BINDTOIFINDEX, link) && set(IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_PROBE);
  return fit ? std::move(socket) : posix::Descriptor(-1);
}

// The sequence number is the size. The rest is zeros, which add nothing to the checksum.
std::string echo_request(int size) {
  icmphdr header{};
  const auto sequence = static_cast<std::uint16_t>(size);
  header.type = ICMP_ECHO;
  header.un.echo.id = htons(kProbeId);
  header.un.echo.sequence = htons(sequence);
  header.checksum = htons(static_cast<std::uint16_t>(~((ICMP_ECHO << 8U) + kProbeId + sequence)));
  std::string packet(netlink::bytes_of(header));
  packet.resize(static_cast<std::size_t>(size) - sizeof(iphdr));
  return packet;
}

}  // namespace

void Prober::send(std::uint32_t link, const std::vector<core::client::mesh::Probe>& probes) {
  if (link != link_ || socket_.number() < 0) socket_ = open_probe_socket(link);
  link_ = link;
  for (const auto& probe : probes) {
    sockaddr_in to{};
    to.sin_family = AF_INET;
    to.sin_addr.s_addr = htonl(probe.to);
    const auto packet = echo_request(probe.size);
    (void)::sendto(socket_.number(), packet.data(), packet.size(), 0, reinterpret_cast<const sockaddr*>(&to),
                   sizeof to);
  }
}

std::vector<core::client::mesh::Probe> Prober::take_echoes() {
  std::vector<core::client::mesh::Probe> out;
  std::array<char, 128> buffer{};
  // Limit the reads, so that a peer that floods the socket cannot block this thread.
  for (int left = 8192; left > 0; --left) {
    const auto n = ::recv(socket_.number(), buffer.data(), buffer.size(), 0);
    if (n < static_cast<ssize_t>(sizeof(iphdr))) break;
    const std::string_view packet(buffer.data(), static_cast<std::size_t>(n));
    const auto ip = native_in<iphdr>(packet);
    const auto icmp = native_in<icmphdr>(packet.substr(std::min(packet.size(), std::size_t{4} * ip.ihl)));
    if (icmp.type == ICMP_ECHOREPLY && ntohs(icmp.un.echo.id) == kProbeId &&
        ntohs(icmp.un.echo.sequence) == ntohs(ip.tot_len))
      out.push_back({ntohl(ip.saddr), ntohs(ip.tot_len)});
  }
  return out;
}

}  // namespace agent::client::mesh
