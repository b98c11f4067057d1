// SPDX-License-Identifier: MPL-2.0
// The state of the cluster network, as the rest of a client sees it. The mesh owns the WireGuard device, its
// peers, and the route of the whole range. It gives the device the node's address as a /32; a bridge may have
// that address too.
//
// The device is missing on a single node without WireGuard or in development mode, and for a moment after
// wireguard-go has ended. So the firewall must keep packets for the range from leaving by any other device.
// A packet that arrives on the device has a source in the subnet of the node that sent it. Nodes send ICMP
// echo requests to each other's addresses.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/features/network/model/cluster_network.h"

namespace core::client::mesh {

// The prefix of the names of the agent's network devices. Their routes do not count as conflicts.
inline constexpr std::string_view kDevicePrefix = "nomad-";

struct Link {
  enum class State : std::uint8_t {
    off,      // nothing else is set but `why`
    unknown,  // likewise; nothing is stored, and no server has said yet whether the network is on
    waiting,  // for a subnet or for the device; will become one of the next two
    ready,
    failed  // no group may start; those that run keep their addresses
  };
  State state = State::off;
  std::string why = "the cluster network is off";  // a clause; empty if ready
  bool has_subnet = false;
  model::Ipv4Range range = {}, services = {}, subnet = {};
  std::string device = {};                    // its name is fixed, also while it is missing
  std::uint16_t port = 0;                     // UDP; must be open in the host's firewalls unless 0
  int mtu = 0;                                // for the devices of tasks
  std::vector<model::Ipv4Range> silent = {};  // the subnets of peers that do not answer now
  // The addresses of all peers and of their NATs outside the range, sorted. Unset while no peer is known.
  std::optional<std::vector<model::Ipv4>> node_addresses = {};

  bool ready() const { return state == State::ready; }
  model::Ipv4 address() const { return model::node_address(subnet); }
  friend bool operator==(const Link&, const Link&) = default;
};

}  // namespace core::client::mesh
