// SPDX-License-Identifier: MPL-2.0
// The invariant of the list of problems. Returns a description of the first violation, or an empty string.
#pragma once

#include <string>

#include "core/model/view.h"

namespace sim {

// I27: after healing, the stored list has exactly the nodes that are down, each service that cannot be
// placed, and no job that is gone or stopped.
std::string check_problems(const core::model::StateView& state, core::WallTime now);

}  // namespace sim
