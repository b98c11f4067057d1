// SPDX-License-Identifier: MPL-2.0
// The copies of a host volume that remain when its node is lost. `why`, `doctor`, `simulate` and `cluster
// remove` all use newest_copy().
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/health/spare_copy.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::health {

// The newest copy of the volume off its node that the servers know.
std::optional<SpareCopy> newest_copy(const model::StateView& view, const model::DynamicHostVolume& volume);

// True if the volume's node has reported that it contains only the files of its image. A new volume can then
// replace it.
bool is_unwritten_volume(const model::StateView& view, const model::DynamicHostVolume& volume);

// The remedy for groups of the job whose data is on nodes that are down or gone. Empty if no group has such
// data.
std::string lost_volumes_remedy(const model::StateView& view, const model::Job& job,
                                const std::vector<const model::TaskGroup*>& groups);

}  // namespace core::health
