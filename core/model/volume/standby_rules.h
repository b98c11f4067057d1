// SPDX-License-Identifier: MPL-2.0
// What the blocks `standby` and `snapshots` require of a volume and of its node.
#pragma once

#include <string>

#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {

// Attributes of nodes: "true", or why the node has no Btrfs pool.
inline constexpr const char* kStandbyAttribute = "plugins.host_volume.mkdir.standby";
inline constexpr const char* kSnapshotsAttribute = "plugins.host_volume.mkdir.snapshots";

// REQUIRES: the volume has a `standby` block.
Status validate_standby(const DynamicHostVolume& volume);
// REQUIRES: the volume has a `snapshots` block.
Status validate_snapshots(const DynamicHostVolume& volume);
// Each returns why there can be no standby; empty if there can.
std::string unfit_for_standby(const DynamicHostVolume& volume);
std::string unfit_for_standby(const Node& node);
// Why the node can keep no snapshots; empty if it can.
std::string unfit_for_snapshots(const Node& node);

}  // namespace core::model
