// SPDX-License-Identifier: MPL-2.0
// Lets containers and bridge groups use the agent's DNS server without any set-up on the node. resolv.conf
// cannot name a port, so the server listens on port 53 of a link-local address, which the loopback device
// gets. Every bridge reaches it through its default route.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"

namespace agent::client {

inline constexpr const char* kTaskDnsAddress = "169.254.53.53";

// Adds the address, and opens its port in the host's firewall. Both stay when the agent stops: queries are
// then refused at once, and tasks go on to their next server. Needs root.
core::Status add_task_dns_address();
// The servers of resolv.conf, or those behind its systemd-resolved.
std::vector<std::string> node_name_servers();
// The name servers for a task's resolv.conf: the agent, then two of the node's servers.
std::vector<std::string> task_name_servers();
// Whether the address is the node's loopback, or on `bridge` or a bridge of a container engine. Others could
// reach the address over the node's link.
bool is_task_address(const std::string& ip, const std::string& bridge);

}  // namespace agent::client
