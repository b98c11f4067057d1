// SPDX-License-Identifier: MPL-2.0
// Runs the step function of a node's tunnels (core/features/network/client/mesh/tunnels.h) on the loop, and
// its actions on a worker. The tunnels stay when the agent stops. An agent that is not root takes no part in
// the network.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "agent/config/config.h"
#include "core/base/log.h"
#include "core/client/io.h"
#include "core/features/network/client/mesh/link.h"
#include "core/model/node/node.h"
#include "net/uv/loop.h"

namespace agent::client {
class ServerLink;
}

namespace agent::client::mesh {

class MeshRole {
 public:
  using Link = core::client::mesh::Link;
  // Calls `change`, and sends the node to the servers if that returns true.
  using ChangeNode = std::function<void(const std::function<bool(core::model::Node&)>& change)>;

  // Adds the network's attributes to `node`. `servers` outlives this.
  MeshRole(net::uv::Loop& loop, const config::Config& config, core::model::Node& node, ServerLink& servers,
           core::Logger logger);
  ~MeshRole();

  const Link& link() const;
  // `changed` is called at once, and whenever the link has changed.
  void follow(std::function<void(const Link&)> changed);
  void begin(ChangeNode change_node);
  // Call it with every input that the client receives from the servers.
  void hear(const core::client::Input& input);
  void move(const config::Config& config);
  // Removes the device.
  void leave(std::function<void()> done);

 private:
  struct Running;
  Link unusable_;
  std::unique_ptr<Running> running_;  // null: the agent is not root
};

}  // namespace agent::client::mesh
