// SPDX-License-Identifier: MPL-2.0
// Limits of `cluster upgrade` and `cluster reboot`.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Upgrades and reboots

/// Program or package of `cluster upgrade`
inline constexpr size_t kProgramBytesMax = 1024 * kMiB;
/// Time in which an upgraded agent must be back and healthy | {}, unless `-timeout` gives another
inline constexpr Duration kUpgradeTimeout = 5min;
/// Time for each step of a machine's reboot | {}, unless `-timeout` gives another
inline constexpr Duration kRebootTimeout = 15min;
/// `-timeout` of both: the least; the most
inline constexpr Duration kTurnTimeoutMin = 10s, kTurnTimeoutMax = 24h;
/// Domains whose addresses the plan of a reboot looks up
inline constexpr size_t kDomainsLookedUpMax = 50;
/// Machines for which the plan of a reboot lists the services
inline constexpr size_t kRebootsDetailedMax = 32;
/// Jobs whose recovery is awaited after a restart
inline constexpr size_t kAwaitedJobsMax = 1000;

}  // namespace core::limits
