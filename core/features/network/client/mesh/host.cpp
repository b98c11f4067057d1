// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/mesh/host.h"

#include <algorithm>
#include <array>

#include "core/base/limits/cluster_network.h"

namespace core::client::mesh {
namespace {

// IPv6, UDP and WireGuard headers. A peer may call over IPv6 whatever the node advertises.
constexpr int kTunnelOverhead = 80;

// Bridges of containers and virtual machines, which other machines do not reach.
bool is_local_bridge(const HostInterface& interface) {
  constexpr std::array kNames{"docker", "podman", "nomad", "cni", "br-", "virbr", "lxcbr", "lxdbr"};
  return std::ranges::any_of(kNames, [&](const char* name) { return interface.name.starts_with(name); });
}

bool is_within(model::Ipv4 ip, std::initializer_list<model::Ipv4Range> ranges) {
  return std::ranges::any_of(ranges, [&](const model::Ipv4Range& range) { return range.contains(ip); });
}

bool is_public(const std::string& endpoint) {
  const auto parsed = model::UdpEndpoint::parse(endpoint);
  if (!parsed || is_loopback(parsed->ip)) return false;
  const auto ip = model::ipv4_from_text(parsed->ip);
  if (!ip) return !parsed->ip.starts_with('f');
  return !is_within(*ip, {{0x0A000000, 8}, {0x64400000, 10}, {0xAC100000, 12}, {0xC0A80000, 16}});
}

}  // namespace

bool is_loopback(const std::string& ip) { return ip.starts_with("127.") || ip == "::1"; }

std::vector<std::string> own_addresses(const Host& host, const std::string& advertised) {
  std::vector<std::string> out;
  if (model::UdpEndpoint::parse(model::UdpEndpoint{advertised, 1}.text()) && !is_loopback(advertised))
    out.push_back(advertised);
  for (const auto& interface : host.interfaces)
    for (const auto& address : interface.addresses)
      if (auto ip = model::ipv4_text(address.ip);
          !is_local_bridge(interface) && !is_within(address.ip, {{0x7F000000, 8}, {0xA9FE0000, 16}}) &&
          out.size() < limits::kPeerEndpointsMax && std::ranges::find(out, ip) == out.end())
        out.push_back(std::move(ip));
  return out;
}

int tunnel_mtu(const Host& host, const std::string& advertised) {
  int mtu = 1500;
  const auto own = model::ipv4_from_text(advertised);
  for (const auto& interface : host.interfaces) {
    bool uplink = std::ranges::any_of(interface.addresses, [&](const auto& one) { return one.ip == own; });
    for (const auto& route : host.routes) {
      if (route.to != "0.0.0.0/0" || route.device != interface.name) continue;
      uplink = true;
      if (route.mtu > 0) mtu = std::min(mtu, static_cast<int>(route.mtu));
    }
    if (uplink) mtu = std::min(mtu, interface.mtu);
  }
  return std::max(mtu - kTunnelOverhead, 576);
}

// The address of the peer's NAT comes last: it works only if the NAT forwards or keeps the port.
std::vector<Candidate> candidates(const Host& host, const model::NetworkPeer& peer) {
  std::vector<Candidate> out;
  for (const auto& text : peer.endpoints) {
    const auto endpoint = model::UdpEndpoint::parse(text);
    if (!endpoint || is_loopback(endpoint->ip)) continue;
    const auto ip = model::ipv4_from_text(endpoint->ip);
    bool own = false, near = false;
    for (const auto& interface : host.interfaces)
      for (const auto& address : interface.addresses) {
        own = own || address.ip == ip;
        near = near || (ip && !is_local_bridge(interface) &&
                        model::Ipv4Range::around(address.ip, address.prefix).contains(*ip));
      }
    // A private address that this host has too is in another network.
    if (!own) out.push_back({text, near || is_public(text)});
  }
  std::stable_partition(out.begin(), out.end(), [](const Candidate& one) { return one.likely; });
  // Private networks may be routed to each other.
  if (!out.empty() && peer.seen.empty()) out.front().likely = true;
  if (!peer.seen.empty()) out.push_back({peer.seen, false});
  return out;
}

bool must_call(const model::NetworkPeer& own, const model::NetworkPeer& peer) {
  if (std::ranges::any_of(own.endpoints, is_public)) return false;
  return own.seen.empty() ? std::ranges::any_of(peer.endpoints, is_public) : own.seen != peer.seen;
}

}  // namespace core::client::mesh
