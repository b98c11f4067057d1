// SPDX-License-Identifier: MPL-2.0
// The named networks of a node, which a port may ask for with host_network, beside the default network that
// every node has. Nodes report them as attributes: "network.host_networks" lists the names,
// "unique.network.host_network.<name>" is the address.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "core/model/node/node.h"

namespace core::model {

using HostNetworks = std::map<std::string, std::string>;  // name -> address

HostNetworks host_networks(const Node& node);
bool has_host_network(const Node& node, std::string_view name);
// Whether this changed the node.
bool set_host_networks(const HostNetworks& networks, Node& node);

// Dynamic ports, both ends included. It lies below the range that kernels give to outgoing connections.
struct PortRange {
  std::int64_t first = 20000;
  std::int64_t last = 32000;
  friend bool operator==(const PortRange&, const PortRange&) = default;
};

// "20000-32000". Only nodes with a range of their own have it.
inline constexpr const char* kDynamicPortsAttribute = "network.dynamic_ports";
PortRange dynamic_ports(const Node& node, PortRange fallback = {});

// Empty: the port is on the node's default network.
inline std::string_view wanted_host_network(const Port& port) {
  return port.host_network == "default" ? std::string_view() : std::string_view(port.host_network);
}

}  // namespace core::model
