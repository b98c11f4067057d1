// SPDX-License-Identifier: MPL-2.0
// The rules of the cluster network. Each group has a veth pair of its own and no bridge, so every packet
// passes them. The node of the sender translates a name's address, and the node of the receiver admits the
// connection.
//
// Data about other nodes' instances is in nftables sets and maps, which can be updated without replacing the
// table.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/client/firewall/rules.h"
#include "core/model/network/ipv4.h"

namespace core::client::firewall {

inline constexpr std::string_view kClusterDevicePrefix = "nomad-c";  // and the group's address in hexadecimal
inline constexpr std::uint32_t kClusterInterfaceGroup = 4647;
// Has source, destination and port of each connection that was refused in the last seconds.
inline constexpr const char* kRefusedSet = "refused";

// The node's place in the network.
struct ClusterSite {
  model::Ipv4Range range, services, subnet;
  std::string device;      // of the tunnels; it may be missing
  std::uint16_t port = 0;  // UDP port of the tunnels; 0: the node has none
  model::Ipv4 address() const { return subnet.first + 1; }
  friend bool operator==(const ClusterSite&, const ClusterSite&) = default;
};

// The second name server of groups, by the address of their node. It leads to the node's own name server, but
// only while the agent is stopped: musl asks all servers at once, and would take that one's "no such name".
inline model::Ipv4 spare_resolver(model::Ipv4 node) { return node - 1; }

struct ClusterRules {
  struct Admitted {
    std::string audience;
    std::vector<std::int64_t> ports = {};  // empty: all
    friend bool operator==(const Admitted&, const Admitted&) = default;
  };
  struct Group {
    std::vector<Admitted> admitted;
    std::vector<std::int64_t> ingress_ports = {};  // open to all nodes
    bool internal = false;
    friend bool operator==(const Group&, const Group&) = default;
  };
  ClusterSite site;
  std::uint16_t dns_port = 0;                // where the agent answers what groups send to port 53
  std::map<model::Ipv4, Group> groups = {};  // of this node
  std::map<std::string, std::set<model::Ipv4>> audiences = {};  // those that `groups` name
  // Connections from other addresses are dropped, not refused: their sender may be known in a moment.
  std::set<model::Ipv4> members = {};
  // By a name's address. Connections are refused if the list is empty, and wait if there is none.
  std::map<model::Ipv4, std::vector<model::Ipv4>> backends = {};
  // The host ports that are open to groups, as (address, port). Address 0 stands for all addresses.
  std::set<std::pair<model::Ipv4, std::int64_t>> open_ports = {};
  model::Ipv4 node_resolver = 0;  // where spare_resolver() leads; 0: nowhere
  friend bool operator==(const ClusterRules&, const ClusterRules&) = default;
};

// The rules as a part of the node's table.
struct ClusterPart {
  ClusterSite site;
  bool has_groups = false;
  std::string text = {};  // sets and chains
  std::size_t rules = 0;
  Elements elements = {};
  std::set<std::pair<model::Ipv4, model::Ipv4>> translations = {};  // from a name's address to a backend
  std::string held_text = {};                                       // chains that only held_table() has
};
std::shared_ptr<const ClusterPart> cluster_part(const ClusterRules& rules);

}  // namespace core::client::firewall
