// SPDX-License-Identifier: MPL-2.0
// Limits of the copies of host volumes, and of the trash.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Copies of volumes

/// Time in the trash of a deleted volume, and of the source of a move
inline constexpr Duration kTrashKept = 7 * 24h;
/// Free space of a disk, in percent, below which the sources of moves leave the trash early
inline constexpr unsigned kTrashFreePercentMin = 10;
/// Time for which a node remembers that a volume has left it
inline constexpr Duration kTombstoneKept = 90 * 24h;
/// Earlier generations that a volume knows | {}; an older copy counts as a fork
inline constexpr size_t kVolumeAncestorsMax = 64;
/// Entries of one node's trash that are listed, and its other copies | {} of each; the newest
inline constexpr size_t kCopiesListedMax = 500;
/// Size of each of these two lists | {}; an eighth of that for one volume
inline constexpr size_t kCopiesListedBytesMax = 1 * kMiB;

}  // namespace core::limits
