// SPDX-License-Identifier: MPL-2.0
// A history of its own for upgrades and reboots. An owner begins and cancels them, with builds that end or
// reach no server, while servers lose power, stall and are cut off, and agents crash.
//
// It checks the invariants of core/features/maintenance/README.md, and that a last upgrade reaches all
// machines that have allowed it.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

// Returns the first violation; empty if there is none. Runs for one seed in ten.
std::string check_campaigns(std::uint64_t seed);

}  // namespace sim
