// SPDX-License-Identifier: MPL-2.0
// The content of /etc/resolv.conf and /etc/hosts for tasks whose group has its own DNS settings or its own
// network.
#pragma once

#include <string>

#include "core/model/job/resources/resources.h"

namespace agent::client {

// The node's file, with the requested settings instead of its own. With `own_network`, a resolver on the
// node's loopback address cannot be reached; it is replaced by the servers that it uses, if they are known.
std::string resolver_text(const std::string& node_file, const core::model::Dns& asked);
// The resolver settings of this node, for tasks in their own network or in the node's.
std::string node_resolver(bool own_network);
// Maps the hostname to the group's address, and localhost to the loopback address.
std::string hosts_text(const std::string& ip, const std::string& hostname);
// Whether it is a valid hostname.
bool is_host_name(std::string_view name);

}  // namespace agent::client
