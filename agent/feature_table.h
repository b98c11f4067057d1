// SPDX-License-Identifier: MPL-2.0
// What a feature may add to the agent as a whole, whether that is a server, a client or both.
#pragma once

#include <functional>
#include <memory>

#include "agent/feature.h"
#include "agent/feature_roles.h"
#include "agent/process/origin.h"
#include "core/base/log.h"
#include "core/base/result.h"
#include "net/uv/loop.h"

namespace agent {
namespace client {
class ClientRole;
}
namespace server {
class ServerRole;
}

// All outlive the role.
struct AgentParts {
  net::uv::Loop& loop;
  const config::Config& config;  // the one in force
  server::ServerRole* server;    // null: no server here
  client::ClientRole* client;    // null: no client here
  // Makes the agent read the files of its certificates again.
  std::function<core::Status()> reload_tls;
  // Stops the agent, but not its tasks, and starts this program in its process.
  std::function<void(NextProgram)> replace_program;
};

struct FeatureTable {
  // Checks the feature's settings when a configuration is loaded.
  core::Status (*check_config)(const config::Config& config) = nullptr;
  // Runs before the agent reads its certificates or opens a port.
  void (*before_start)(const config::Config& config, core::WallTime now,
                       const core::Logger& logger) = nullptr;
  // The role starts after all other parts of the agent, and ends before them. It is also reloaded when the
  // advertised addresses change. Routes find it in http::Api::agent_roles.
  std::unique_ptr<FeatureRole> (*start_role)(const AgentParts& parts, const core::Logger& logger) = nullptr;
};

}  // namespace agent
