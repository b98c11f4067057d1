// SPDX-License-Identifier: MPL-2.0
// Reserves the ports of a node that tasks must not use.
#pragma once

#include "agent/config/client.h"
#include "core/model/node/node.h"

namespace agent::client {

// REQUIRES: `client` is validated.
void reserve_ports(const config::Client& client, core::model::Node& node);

}  // namespace agent::client
