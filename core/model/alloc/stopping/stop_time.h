// SPDX-License-Identifier: MPL-2.0
// How long an orderly stop of a task group can take. The leader is stopped first, then the other tasks, then
// the sidecars, each after its shutdown delay. Poststop tasks do not count.
#pragma once

#include <optional>

#include "core/model/alloc/alloc.h"
#include "core/model/job/job.h"

namespace core::model {

// The latest time, counted from the beginning of the stop, at which the task gets its kill signal.
Duration signal_delay(const TaskGroup& group, const Task& task);
// The latest time at which the last task is killed.
Duration stop_time(const TaskGroup& group);
// With stop_on_client_after: the time from when the allocation's node is down until all its tasks have ended.
std::optional<Duration> time_to_end_unheard(const Allocation& alloc);
// The pause before its first task is stopped: its shutdown_delay, or longer while it is drained in the
// cluster network.
Duration longest_stop_delay(const TaskGroup& group);

}  // namespace core::model
