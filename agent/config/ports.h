// SPDX-License-Identifier: MPL-2.0
// The default ports of an agent, and of a peer that is named without a port.
#pragma once

#include <cstdint>

namespace agent::config {

inline constexpr std::uint16_t kHttpPort = 4646;
inline constexpr std::uint16_t kRpcPort = 4647;
inline constexpr std::uint16_t kSerfPort = 4648;

}  // namespace agent::config
