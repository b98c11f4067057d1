// SPDX-License-Identifier: MPL-2.0
// The advice for a job whose volume is on a node that takes no work.
#pragma once

#include <string>
#include <vector>

#include "core/features/volumes/model/split_volumes.h"

namespace core::health {

// Empty unless one of the groups has its data on a node that is up, but draining or not eligible.
std::string drained_volumes_remedy(const model::StateView& view, const model::Job& job,
                                   const std::vector<const model::TaskGroup*>& groups);

}  // namespace core::health
