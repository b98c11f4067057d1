// SPDX-License-Identifier: MPL-2.0
// The firewall's reconciler against a kernel whose rules other programs flush and edit, while endpoints come
// and go, nft fails, and the agent restarts. `sim --client` runs it for each seed.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

// Returns the first violation; empty: none.
std::string check_firewall(std::uint64_t seed);

}  // namespace sim
