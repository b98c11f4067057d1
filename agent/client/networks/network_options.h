// SPDX-License-Identifier: MPL-2.0
// What the agent's configuration says about the networks of tasks.
#pragma once

#include "agent/client/networks/group_networks.h"
#include "agent/config/config.h"

namespace agent::client {

// Without a firewall.
NetworkOptions network_options(const config::Config& config);

}  // namespace agent::client
