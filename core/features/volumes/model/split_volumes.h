// SPDX-License-Identifier: MPL-2.0
// A group runs only on a node that has all of its host volumes. A restore, an undelete or a revert can leave
// them on different nodes.
#pragma once

#include <string>
#include <vector>

#include "core/model/volume/dynamic_host_volume.h"

namespace core::health {

bool has_data_in(const model::StateView& view, const model::Job& job, const model::TaskGroup& group,
                 const model::DynamicHostVolume& volume);

// Says that the group cannot run with `volume` on `node`, and how its other volumes get there. Empty if no
// node that is up keeps one of them.
std::string split_text(const model::StateView& view, const model::Job& job, const model::TaskGroup& group,
                       const model::DynamicHostVolume& volume, const model::Node& node);

// split_text() for the first of these groups whose volumes are on different nodes. It advises moving the
// others to the most recently modified volume.
std::string split_volumes_remedy(const model::StateView& view, const model::Job& job,
                                 const std::vector<const model::TaskGroup*>& groups);

}  // namespace core::health
