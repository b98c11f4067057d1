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

#include "core/client/firewall/cluster_part.h"

namespace core::client::firewall {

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
    bool isolated = false;  // core/features/network/model/isolation.h
    std::uint16_t exempt_port = 0;
    bool reaches_nodes = true;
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
  model::Ipv4 node_resolver = 0;                 // where spare_resolver() leads; 0: nowhere
  std::vector<model::Ipv4> node_addresses = {};  // closed to isolated groups
  friend bool operator==(const ClusterRules&, const ClusterRules&) = default;
};

// The rules as a part of the node's table.
std::shared_ptr<const ClusterPart> cluster_part(const ClusterRules& rules);

}  // namespace core::client::firewall
