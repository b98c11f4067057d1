// SPDX-License-Identifier: MPL-2.0
// The problem of a procedure that stays in one stage for longer than the stage's table allows.
#pragma once

#include <vector>

#include "core/health/problem.h"
#include "core/model/view.h"

namespace core::server {

std::vector<health::Suspicion> stuck_procedures(const model::StateView& view, WallTime now);

}  // namespace core::server
