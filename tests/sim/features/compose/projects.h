// SPDX-License-Identifier: MPL-2.0
// A history of its own for the operations of a Compose project. Users send `up`, `up -V` and `down -v` and
// never wait for them, while servers lose power, stall and are cut off.
//
// I34: no update replaces a migration that is running, and the servers finish every operation.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

// Returns the first violation; empty if there is none. Runs for one seed in five.
std::string check_projects(std::uint64_t seed);

}  // namespace sim
