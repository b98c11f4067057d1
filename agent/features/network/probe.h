// SPDX-License-Identifier: MPL-2.0
// What commands ask about this machine's part in the cluster network.
#pragma once

#include <string>

#include "core/base/result.h"

namespace agent {

// Empty if this machine has WireGuard; else a clause that names the package.
std::string missing_wireguard();
// `given`, or if that is empty a usual range for the cluster network, provided that no route of this machine
// overlaps it.
core::Result<std::string> free_network_range(const std::string& given);
// Removes the WireGuard device that a stopped client has left.
core::Status remove_tunnels(const std::string& state_dir);

}  // namespace agent
