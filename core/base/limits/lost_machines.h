// SPDX-License-Identifier: MPL-2.0
// Limits that concern the loss of a machine.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Lost machines

/// Time for which a node that is down keeps the allocations that no other node can take, and Compose services
/// with published ports
inline constexpr Duration kRebootAwaited = 3min;
/// Nodes of a cluster in which `doctor` simulates the loss of each | {}; in a larger one use `simulate
/// -remove-node`
inline constexpr size_t kLossesSimulatedMax = 12;
/// Volumes of one node whose size `doctor` asks for | {}; further ones are listed without it
inline constexpr size_t kLostVolumesMeasuredMax = 8;
/// Volumes on lost nodes that the problem of one job names
inline constexpr size_t kLostVolumesNamedMax = 4;

}  // namespace core::limits
