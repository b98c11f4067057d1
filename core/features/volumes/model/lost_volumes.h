// SPDX-License-Identifier: MPL-2.0
// What is left of a host volume without its node. `why`, `doctor`, `simulate` and `cluster remove` all ask
// newest_copy().
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/health/spare_copy.h"
#include "core/model/volume/made_volume.h"

namespace core::health {

// The newest copy of the volume off its node that the servers know.
std::optional<SpareCopy> newest_copy(const model::StateView& view, const model::MadeVolume& volume);

// Whether its node has reported that it has only the files of its image, so that a new one will do.
bool is_unwritten_volume(const model::StateView& view, const model::MadeVolume& volume);

// What to do if these groups of the job have data on nodes that are down or gone. Empty if they have none.
std::string lost_volumes_remedy(const model::StateView& view, const model::Job& job,
                                const std::vector<const model::TaskGroup*>& groups);

}  // namespace core::health
