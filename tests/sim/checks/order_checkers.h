// SPDX-License-Identifier: MPL-2.0
// One instance at a time: the invariants of allocations that are told to stop and have not ended. Each
// returns a description of the first violation, or an empty string.
#pragma once

#include <string>

#include "core/model/view.h"

namespace sim {

// When a client starts the allocation: no earlier one of its name is still stopping on a node that is up.
std::string check_start_order(const core::model::Allocation& starting, const core::model::StateView& state);
// At any time: the room and ports of a stopping allocation are given only to one of its name, or to one that
// has preempted it.
std::string check_held(const core::model::StateView& state);

}  // namespace sim
