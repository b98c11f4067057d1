// SPDX-License-Identifier: MPL-2.0
// The invariants at the end of every scheduling pass, whatever the state and the job. It is always checked:
// the work is proportional to the plan, and a plan that breaks a rule is a bug, not a matter for the leader's
// plan check.
#pragma once

#include <vector>

#include "core/model/alloc/plan.h"
#include "core/sched/fleet/occupancy.h"

namespace core::sched {

// Aborts at the first broken rule: an allocation is stopped and placed, or placed twice; one of another job
// is stopped, or one of this job preempted; a port is given twice on one address; or a new allocation has the
// name of another. `allocs`: those that the job had before, in id order.
void check(const model::Plan& plan, const model::Job& job, const std::vector<model::AllocPtr>& allocs);
// Aborts if the plan fills a node beyond its capacity. A node that was too full before may stay so.
void check(const Occupancy& occupancy, const Fleet& fleet);

}  // namespace core::sched
