// SPDX-License-Identifier: MPL-2.0
// How full the file systems of an agent's directories are.
#pragma once

#include <string>
#include <vector>

#include "core/watch/machine_watch.h"

namespace agent::metrics {

// Leaves out the directories that cannot be measured. Blocks reserved for root do not count as free.
std::vector<core::watch::DiskSpace> disk_space(const std::vector<std::string>& directories);
// The same for host volumes. Leaves out those that are mounted read-only, and those on network or FUSE file
// systems, where the question may block for ever.
std::vector<core::watch::DiskSpace> volume_space(std::vector<std::string> paths);

}  // namespace agent::metrics
