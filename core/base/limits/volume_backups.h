// SPDX-License-Identifier: MPL-2.0
// Limits of the backups of host volumes.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Backups of volumes

/// Backups that are kept of a volume, `backup.keep`; backups that are listed
inline constexpr int64_t kVolumeBackupsKeptMax = 500, kVolumeBackupsListedMax = 1000;
/// Interval of a volume's backups, `backup.every` | at least {}
inline constexpr Duration kVolumeBackupEveryMin = 1s;
/// `backup.to`; the words of `backup.command`, and of `backup.restore_command`
inline constexpr size_t kBackupPlaceBytesMax = 512, kBackupCommandBytesMax = 16 * kKiB;
/// Pause or stop of a task for the last pass of a backup | {}; then the task goes on, and the backup fails
inline constexpr Duration kQuiescedTimeMax = 15min;
/// Pause of a task while the last pass makes no progress | {}; then the task goes on, and the backup fails
inline constexpr Duration kQuiescedStallMax = 8s;
/// Size of a volume whose stored data is all read back with each backup
inline constexpr size_t kReadBackWholeBytesMax = 64 * kMiB;
/// Time in which the stored data of a larger volume is read back
inline constexpr Duration kReadBackTimeMax = 28 * 24h;
/// Wait for the task that is to run `restore_command`
inline constexpr Duration kRestoreTaskWaitMax = 15min;
/// One backup or restore of a volume | {}; then it is ended, and fails
inline constexpr Duration kVolumeBackupTimeMax = 48h;
/// Scheduled backups that run on one node at a time
inline constexpr size_t kVolumeBackupsPerNodeMax = 2;

}  // namespace core::limits
