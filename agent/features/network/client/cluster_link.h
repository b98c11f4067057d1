// SPDX-License-Identifier: MPL-2.0
// Joins a network namespace to the cluster network: a veth pair, an address of the node's subnet, and a route
// to it. The node's own address is the gateway on each pair. Blocking.
#pragma once

#include <string>

#include "core/base/json.h"
#include "core/features/network/client/mesh/link.h"
#include "core/features/network/client/names/names.h"

namespace agent::client {

struct ClusterJoin {
  std::string leases;  // a directory
  core::client::mesh::Link link;
  bool from_loopback = false;  // connections to the node's 127.0.0.1 may be forwarded to it
};
// Returns a result in the format of a CNI plugin. After an error, GroupNetworks::take_down() removes what was
// created.
core::Result<core::json::Raw> join_cluster(const ClusterJoin& how, const std::string& id,
                                           const std::string& name_space);

// Reads the TCP sockets of the namespace. If `ports` is set, only the sockets on these ports count, and their
// peers on loopback.
core::Result<core::client::names::Names::Use> socket_use(
    const std::string& name_space, const std::optional<std::set<std::int64_t>>& ports = {});
core::Result<core::client::names::Listeners> tcp_listeners(const std::string& name_space);

// The sockets in the node's own network namespace that `look` asks for. `tasks` maps the control groups of
// tasks to their allocations.
core::Result<std::vector<core::client::names::NodeSocket>> node_sockets(
    const core::client::names::NodePorts::Look& look, const std::map<std::string, core::AllocId>& tasks);

}  // namespace agent::client
