// SPDX-License-Identifier: MPL-2.0
// Checks of this machine that CLI commands make for the cluster network.
#pragma once

#include <string>

#include "core/base/result.h"

namespace agent {

// Empty if this machine has WireGuard; else a clause that names the package.
std::string missing_wireguard();
// Returns `given`, or a default range for the cluster network if that is empty. Fails if a route of this
// machine overlaps the range.
core::Result<std::string> free_network_range(const std::string& given);
// Removes the WireGuard device that a stopped client has left.
core::Status remove_tunnels(const std::string& state_dir);

}  // namespace agent
