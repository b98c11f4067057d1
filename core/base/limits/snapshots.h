// SPDX-License-Identifier: MPL-2.0
// Limits of the snapshots of host volumes.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Snapshots of volumes

/// Shortest `keep` of snapshots
inline constexpr Duration kSnapshotsKeepMin = 1min;
/// Longest `keep` of snapshots
inline constexpr Duration kSnapshotsKeepMax = 720h;
/// Snapshots from before deployments that a volume keeps | {}; older ones are thinned like the others
inline constexpr size_t kDeploymentSnapshotsMax = 20;
/// Time for which a new version's tasks wait for the snapshot before its deployment
inline constexpr Duration kDeploymentSnapshotWait = 1min;
/// Free space below which snapshots give way | {}, or a tenth of the disk if that is less
inline constexpr size_t kSnapshotsFreeBytesMin = 10 * kGiB;
/// Free space within the pool's image file above which they do not
inline constexpr size_t kSnapshotsImageFreeBytesMin = 1 * kGiB;
/// Size of a node's report of its snapshots | {}; a node with more reports only the oldest and the newest of
/// each volume
inline constexpr size_t kInventoryBytesMax = 256 * kKiB;
/// Time for which the trash keeps a copy that was made for a restore or an export, and was not used
inline constexpr Duration kStagedCopyKept = 24h;

}  // namespace core::limits
