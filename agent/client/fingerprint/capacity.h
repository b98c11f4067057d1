// SPDX-License-Identifier: MPL-2.0
// Attributes that follow from the machine and the client's configuration together.
#pragma once

#include "agent/config/client.h"
#include "core/model/node/node.h"

namespace agent::client {

// REQUIRES: the node has its resources, reservations and cores.
void add_capacity_attributes(const config::Client& client, core::model::Node& node);

}  // namespace agent::client
