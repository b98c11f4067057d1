// SPDX-License-Identifier: MPL-2.0
// Processor cores of a node: those that tasks may use, and those that can be reserved for a single task.
#pragma once

#include <string>

#include "agent/config/client.h"
#include "core/model/node/node.h"

namespace agent::client {

// Sets the cores and the reserved cpu in `node`, and returns the cores that tasks may use. `found`: the cores
// to which control groups can restrict tasks, like "0-7"; empty: they cannot. REQUIRES: `client` is
// validated; the node's attributes and cpu are set.
core::model::CoreSet offer_cores(const config::Client& client, const std::string& found,
                                 core::model::Node& node);

}  // namespace agent::client
