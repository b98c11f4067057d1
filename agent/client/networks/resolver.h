// SPDX-License-Identifier: MPL-2.0
// The content of /etc/resolv.conf and /etc/hosts for tasks whose group has its own DNS settings or its own
// network.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/model/job/resources/resources.h"

namespace agent::client {

// Where the agent answers its tasks (task_dns.h).
inline constexpr const char* kTaskDnsAddress = "169.254.53.53";

// The node's file, with the requested settings instead of its own.
std::string resolver_text(const std::string& node_file, const core::model::Dns& asked);
// The resolver settings of this node, for tasks in their own network or in the node's. In their own they
// cannot reach a resolver on the node's loopback. They get the agent instead, if it forwards, and the servers
// behind systemd-resolved.
std::string node_resolver(bool own_network);
// The same for the text of the node's file, and of the file that names the servers behind the stub.
std::string resolver_for_own_network(const std::string& node_file, const std::string& behind_stub,
                                     bool agent_forwards);
std::string resolver_behind_stub();  // empty without systemd-resolved
// Without kTaskDnsAddress.
std::vector<std::string> name_servers_in(std::string_view file);
// False if there are none.
bool asks_only_loopback(const std::vector<std::string>& servers);
// Maps the hostname to the group's address, and localhost to the loopback address.
std::string hosts_text(const std::string& ip, const std::string& hostname);
// Whether it is a valid hostname.
bool is_host_name(std::string_view name);

}  // namespace agent::client
