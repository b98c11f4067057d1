// SPDX-License-Identifier: MPL-2.0
// Interrupts a random tree of processes. Returns a breach, if any.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

std::string check_interruptions(std::uint64_t seed);

}  // namespace sim
