// SPDX-License-Identifier: MPL-2.0
// Which of a volume's snapshots stay as they get older.
#pragma once

#include <vector>

#include "core/features/volumes/model/inventory.h"

namespace core::client::snapshots {

// The times of those that are to be erased. `all`: oldest first.
//
// Time is divided into fixed intervals that are longer for older snapshots, and the first snapshot of each
// stays. So a snapshot that stays is one that an earlier call has kept, and a time has a snapshot less than
// two intervals before it. The newest snapshots from before deployments stay too.
std::vector<WallTime> surplus(const std::vector<model::VolumeSnapshot>& all, Duration keep, WallTime now);

}  // namespace core::client::snapshots
