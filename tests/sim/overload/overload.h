// SPDX-License-Identifier: MPL-2.0
// Three slow servers and their clients go through a flood of writes, a stall of all, long turns, and the loss
// of the leader. The first three may cause no election and no node that is down. The last may move only the
// leader's own clients.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

// Returns what went wrong; empty if nothing did.
std::string check_overload(std::uint64_t seed, bool talk);

}  // namespace sim
