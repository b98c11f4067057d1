// SPDX-License-Identifier: MPL-2.0
// What the firewall knows of a network between nodes: its devices and addresses, and rules that somebody else
// has written. A node may have none.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "core/client/firewall/rules.h"
#include "core/model/network/ipv4.h"

namespace core::client::firewall {

inline constexpr std::string_view kClusterDevicePrefix = "nomad-c";  // and the group's address in hexadecimal
inline constexpr std::uint32_t kClusterInterfaceGroup = 4647;
// Has source, destination and port of each connection that was refused in the last seconds.
inline constexpr const char* kRefusedSet = "refused";

struct Refused {
  model::Ipv4 from = 0, to = 0;
  std::uint16_t port = 0;
};

// The node's place in the network.
struct ClusterSite {
  model::Ipv4Range range, services, subnet;
  std::string device;      // of the tunnels; it may be missing
  std::uint16_t port = 0;  // theirs; 0: the node has none
  model::Ipv4 address() const { return subnet.first + 1; }
  friend bool operator==(const ClusterSite&, const ClusterSite&) = default;
};

// The second name server of groups, by the address of their node. It leads to the node's own name server, but
// only while the agent is stopped: musl asks all servers at once, and would take that one's "no such name".
inline model::Ipv4 spare_resolver(model::Ipv4 node) { return node - 1; }

// The network's part of the node's table.
struct ClusterPart {
  ClusterSite site;
  bool has_groups = false;
  std::string text = {};  // sets and chains
  std::size_t rules = 0;
  Elements elements = {};
  std::set<std::pair<model::Ipv4, model::Ipv4>> translations = {};  // from a name's address to a backend
  std::string held_text = {};                                       // chains that only held_table() has
};

}  // namespace core::client::firewall
