// SPDX-License-Identifier: MPL-2.0
// Limits of the moves of host volumes.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Moves of volumes

/// Volume that is moved | {} files
inline constexpr size_t kMovedEntriesMax = 5'000'000;
/// Passes over a volume while its job runs
inline constexpr unsigned kLivePassesMax = 8;
/// Time for which a move that has ended is listed | at least {}
inline constexpr Duration kEndedMoveKept = 24h;
/// Purged jobs of which the servers remember the volumes
inline constexpr size_t kPurgedVolumeHistoriesMax = 10'000;

}  // namespace core::limits
