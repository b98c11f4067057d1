// SPDX-License-Identifier: MPL-2.0
// What a new job or volume file does to the `standby` block of a volume that exists. A block that would have
// no effect is refused.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/features/volumes/model/standby.h"

namespace core::model {

Status check_standby_blocks(const Job& job, const StateView& view);
// A warning for each volume whose block the job drops.
std::vector<std::string> ended_standbys(const Job& job, const StateView& view);
// The block that the volume has after a change by a volume file.
Result<std::optional<StandbyPolicy>> changed_standby(const DynamicHostVolume& stored,
                                                     const std::optional<StandbyPolicy>& wanted,
                                                     const StateView& view);

// The same two for `snapshots` blocks.
Status check_snapshot_blocks(const Job& job, const StateView& view);
Result<std::optional<SnapshotPolicy>> changed_snapshots(const DynamicHostVolume& stored,
                                                        const std::optional<SnapshotPolicy>& wanted,
                                                        const StateView& view);

}  // namespace core::model
