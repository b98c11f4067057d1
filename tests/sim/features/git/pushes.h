// SPDX-License-Identifier: MPL-2.0
// A history of its own for a followed repository. An author pushes good and bad commits, takes them back, and
// deletes branches, while servers lose power, stall and are cut off, and the node that builds loses tasks.
//
// It checks the invariants of core/features/git/README.md.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

// Returns the first violation; empty if there is none. Runs for one seed in ten.
std::string check_pushes(std::uint64_t seed);

}  // namespace sim
