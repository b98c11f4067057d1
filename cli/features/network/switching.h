// SPDX-License-Identifier: MPL-2.0
// Switches the cluster network on.
#pragma once

#include <string>

#include "cli/call.h"

namespace cli {

// Waits a few seconds for the nodes, and warns of those that are not in the network then. Returns the range.
core::Result<std::string> enable_network(const Call& call, const Api& api, const std::string& range);

}  // namespace cli
