// SPDX-License-Identifier: MPL-2.0
// Limits of the standbys of host volumes.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Standbys of volumes

/// Shortest `every` of a standby
inline constexpr Duration kStandbyEveryMin = 1s;
/// Longest `every` of a standby
inline constexpr Duration kStandbyEveryMax = 24h;
/// Lease that the standby gives the tasks of a volume | {}; their agent must be back within that time
inline constexpr Duration kStandbyLease = 30s;
/// Lease that the servers give them while the standby is silent
inline constexpr Duration kServersLease = 15s;
/// Time from the kill signal at the end of such a lease until the task is killed
inline constexpr Duration kVolumeLeaseGrace = 2s;
/// Time for which the node of a standby may be down or unfit before another is chosen
inline constexpr Duration kStandbyReplacedAfter = 2min;
/// Time for which an automatic failover is listed as a problem
inline constexpr Duration kFailoverAnnounced = 1h;
/// Free space of the Btrfs pool below which no snapshot is taken or received
inline constexpr size_t kPoolFreeBytesMin = 128 * kMiB;
/// Free space of its disk that the pool's image file leaves
inline constexpr size_t kPoolDiskFreeBytesMin = 256 * kMiB;

}  // namespace core::limits
