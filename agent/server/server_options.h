// SPDX-License-Identifier: MPL-2.0
// Translates the agent's configuration into the options of core/server.
#pragma once

#include "agent/config/config.h"
#include "core/server/rpc/identity_claims.h"
#include "core/server/server.h"

namespace agent::server {

// Raft's options.
core::Duration heartbeat_interval(const config::Config& config);
core::server::Config server_config(const config::Config& config, const core::ServerId& id,
                                   bool cluster_created);
core::server::IdentitySettings identity_settings(const config::Config& config);

}  // namespace agent::server
