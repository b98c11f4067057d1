// SPDX-License-Identifier: MPL-2.0
// Mounts below a volume's mount. What a task writes there is not in that volume, and so not in its copies.
#pragma once

#include <string>
#include <vector>

#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {

// A warning for each writable volume without a protection that is mounted below one that has backups of files
// or snapshots. That is where an image's VOLUME ends up. `only`: the name of the protected volume; empty:
// any.
std::vector<std::string> paths_left_out(const Job& job, const StateView& view, const std::string& only = {});

}  // namespace core::model
