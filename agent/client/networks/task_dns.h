// SPDX-License-Identifier: MPL-2.0
// Lets containers and bridge groups use the agent's DNS server without any set-up on the node. resolv.conf
// cannot name a port, so the server listens on port 53 of a link-local address, which the loopback device
// gets. Every bridge reaches it through its default route.
#pragma once

#include <string>
#include <vector>

#include "agent/client/networks/resolver.h"
#include "core/base/result.h"
#include "core/model/network/ipv4.h"

namespace agent::client {

// The address stays when the agent stops: queries are then refused at once, and tasks go on to their next
// server. Needs root.
core::Status add_task_dns_address();
// The servers of resolv.conf. After systemd-resolved's stub, which alone knows the domains of a VPN, come
// the servers behind it, in case it does not answer.
std::vector<std::string> node_name_servers();
// Whether the node's first resolver is on its loopback, where tasks in a network of their own cannot ask.
bool tasks_need_forwarder();
// The name servers for a task's resolv.conf: the agent, then two of the node's servers.
std::vector<std::string> task_name_servers();
// The first of those, other than the agent, that has an IPv4 address; 0: none.
core::model::Ipv4 first_ipv4_name_server();
// Whether the address is the node's loopback, or on `bridge` or a bridge of a container engine. Others could
// reach the address over the node's link.
bool is_task_address(const std::string& ip, const std::string& bridge);

}  // namespace agent::client
