// SPDX-License-Identifier: MPL-2.0
// The simulated servers keep their allocations in memory whole, because a read of their faulty disks may
// fail, and a view that cannot read ends the process. So the log is replayed on a sound disk.
#pragma once

#include <span>
#include <string>

#include "core/raft/types.h"

namespace sim {

// A state that leaves parts of its allocations in the file, and whose commits lag behind, shows in each of
// its views what a state in memory shows, and writes the same rows. Returns the breach, or nothing.
std::string check_allocs_on_disk(std::span<const core::raft::Entry> entries);

}  // namespace sim
