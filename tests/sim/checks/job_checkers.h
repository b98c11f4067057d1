// SPDX-License-Identifier: MPL-2.0
// The invariants of one job, by its kind. Each returns a description of the first violation, or an empty
// string.
#pragma once

#include <string>

#include "core/model/alloc/plan.h"
#include "core/model/view.h"

namespace sim {

// At any time: names, canaries, the pace of updates, and children that must not overlap.
std::string check_job(const core::model::Job& job, const core::model::StateView& state);
// A scheduler's plan, with the state that it has read: an older version must be one of the same job. The
// state machine would drop the placement, or take another version with that number.
std::string check_plan(const core::model::Plan& plan, const core::model::StateView& state);
// After healing: the job has the allocations or children that it wants, or an evaluation says why not.
// `now`: the leader's clock.
std::string check_job_converged(const core::model::Job& job, const core::model::StateView& state,
                                core::WallTime now);

}  // namespace sim
