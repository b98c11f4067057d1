// SPDX-License-Identifier: MPL-2.0
// The times in a task's state are by its node's clock, which may be wrong. When a report has a new event
// whose time is far from the leader's, the leader stores the difference, and verdicts use the corrected
// times. An event that is reported late thus counts from when the leader heard of it.
#pragma once

#include "core/model/alloc/packed_states.h"

namespace core::model {

// Sets TaskState::lag in a report that arrives at `now`.
void measure_lag(TaskStates& reported, const PackedStates& stored, WallTime now);
// The states with their times by the leader's clock.
TaskStates by_leader_clock(const PackedStates& stored);

}  // namespace core::model
