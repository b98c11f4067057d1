// SPDX-License-Identifier: MPL-2.0
// Proxies, their agents' meters and the leader's judge, under visitors and restarts. Returns a breach, if
// any.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

std::string check_traffic(std::uint64_t seed);

}  // namespace sim
