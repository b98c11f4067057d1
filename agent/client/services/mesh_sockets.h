// SPDX-License-Identifier: MPL-2.0
// Gives proxies and tasks in their own network namespace access to Consul, through sockets in the directory
// that the group's tasks share. The sockets exist as long as the allocation. After a restart the agent opens
// them again at the same paths.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/client/node_driver.h"
#include "agent/client/services/socket_relay.h"

namespace agent::client::services {

class MeshSockets {
 public:
  // `node` must outlive the object. `grpc` and `http`: Consul's addresses.
  MeshSockets(net::uv::Loop& loop, std::string grpc, std::string http, NodeDriver& node,
              const core::Logger& logger);

 private:
  using Sockets = std::vector<std::unique_ptr<SocketRelay>>;
  void reconcile(const core::AllocId& alloc, const core::client::AllocRunner* runner);
  void open(const core::AllocId& alloc, const char* name, const std::string& consul, std::uint16_t port,
            Sockets& out);

  net::uv::Loop& loop_;
  std::string grpc_, http_;
  NodeDriver& node_;
  core::Logger log_;
  std::map<core::AllocId, Sockets> sockets_;
};

}  // namespace agent::client::services
