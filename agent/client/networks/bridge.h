// SPDX-License-Identifier: MPL-2.0
// The node's bridge: its device, the addresses of its subnets, and the veth pairs that join network
// namespaces to it. Blocking; several threads and several agents may use one bridge.
#pragma once

#include <string>

#include "core/base/json.h"
#include "core/client/firewall/rules.h"

namespace agent::client {

struct BridgeOptions {
  std::string name = "nomad";
  std::string subnet = "172.26.64.0/20";
  std::string subnet_ipv6 = {};  // empty: no IPv6
  bool hairpin = false;          // a group reaches its own published ports
  bool direct_routing = false;
  // A file for each address in use, as the plugin host-local keeps them for release 0.3. The directory is
  // cleared at boot, like the networks.
  std::string addresses = "/var/run/cni/nomad";
};

// The options as the firewall takes them, or what is wrong with them.
core::Result<core::client::firewall::Settings> bridge_settings(const BridgeOptions& bridge);

// Gives the namespace the interface eth0 on the bridge, which is created if it is missing. Returns what a CNI
// plugin would. After an error, leave_bridge() removes what was made.
core::Result<core::json::Raw> join_bridge(const BridgeOptions& bridge, const std::string& id,
                                          const std::string& name_space);
// No error if parts are gone already.
core::Status leave_bridge(const BridgeOptions& bridge, const std::string& id, const std::string& name_space);
// Lets connections to the node's 127.0.0.1 be forwarded to the bridge.
core::Status route_loopback(const BridgeOptions& bridge);

}  // namespace agent::client
