// SPDX-License-Identifier: MPL-2.0
// The rules of the node's firewall that hold for the whole bridge. Blocking.
#pragma once

#include "agent/client/networks/cni.h"

namespace agent::client {

// Allows traffic to the subnet, because the host's firewall may drop forwarded packets by default.
core::Status open_bridge(const BridgeOptions& bridge);
// Like open_bridge(), and also forwards and masquerades traffic from the subnet. The plugins would do that
// for each address, with a dozen runs of iptables. `lock`: a directory, so that two callers do not both add a
// rule.
core::Status route_subnet(const BridgeOptions& bridge, const std::string& lock);
// A mapped port would silently take the traffic of a program that listens on it.
core::Status check_port_free(const PortMapping& port);

}  // namespace agent::client
