// SPDX-License-Identifier: MPL-2.0
// A node forwards the lines of a task, whose oldest are deleted, to a receiver that refuses, stalls, hangs up
// and takes parts.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

// Each line arrives or is counted as dropped, and drops are reported. Returns the first violation; empty:
// none.
std::string check_log_forwarding(std::uint64_t seed);

}  // namespace sim
