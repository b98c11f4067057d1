// SPDX-License-Identifier: MPL-2.0
// The interfaces and routes of a node's host, and the endpoints and the MTU that are derived from them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/features/network/model/peer.h"
#include "core/features/network/model/routes.h"

namespace core::client::mesh {

enum class WireGuard : std::uint8_t { missing, kernel, userspace };
inline constexpr const char* kWireGuardMissing =
    "WireGuard is missing: the kernel has no such module, so install the package wireguard-go";

struct HostInterface {
  struct Address {
    model::Ipv4 ip = 0;
    int prefix = 32;
  };
  std::string name;
  int mtu = 1500;
  std::vector<Address> addresses = {};
};

struct Host {
  std::vector<HostInterface> interfaces = {};  // that are up
  model::HostRoutes routes = {};
  WireGuard wireguard = WireGuard::missing;
};

bool is_loopback(const std::string& ip);
// The addresses at which peers may reach the node, best first. `advertised` may be a name, which is left out.
std::vector<std::string> own_addresses(const Host& host, const std::string& advertised);
// The largest packet that fits into a tunnel over the host's uplink.
int tunnel_mtu(const Host& host, const std::string& advertised);

struct Candidate {
  std::string endpoint;
  bool likely = false;  // it is public, or on one of the host's own networks
};
// The endpoints at which to try the peer, best first.
std::vector<Candidate> candidates(const Host& host, const model::NetworkPeer& peer);
// True if `own` is probably behind a NAT, so that it must open the tunnel to the peer.
bool must_call(const model::NetworkPeer& own, const model::NetworkPeer& peer);

}  // namespace core::client::mesh
