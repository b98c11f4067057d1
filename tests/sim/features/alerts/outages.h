// SPDX-License-Identifier: MPL-2.0
// A history of its own for outages, which are longer than those of the usual faults: all servers lose power,
// or a majority, or one that leads soon after its return. The receiver is a stored one with a heartbeat.
//
// Each outage of over a minute is announced once with its length, and nothing else is. A server that stays
// alone says so. The heartbeat comes each minute from a leader, and an idle cluster writes nothing.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

// Returns the first violation; empty if there is none. Runs for one seed in ten.
std::string check_outages(std::uint64_t seed);

}  // namespace sim
