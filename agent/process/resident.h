// SPDX-License-Identifier: MPL-2.0
// The resident memory of this process, read from /proc at almost no cost.
#pragma once

#include <cstdint>
#include <optional>

namespace agent::metrics {

// In bytes. nullopt if /proc does not say.
std::optional<std::uint64_t> resident_bytes();

}  // namespace agent::metrics
