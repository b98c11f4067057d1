// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/stopping/stop_time.h"

#include <algorithm>

#include "core/base/limits/cluster_names.h"
#include "core/model/alloc/absence.h"

namespace core::model {
namespace {

enum class StopTurn { leader, others, sidecars, never };

StopTurn stop_turn(const Task& task) {
  if (task.lifecycle && task.lifecycle->hook == LifecycleHook::poststop) return StopTurn::never;
  if (task.leader) return StopTurn::leader;
  return task.lifecycle && task.lifecycle->sidecar ? StopTurn::sidecars : StopTurn::others;
}

// A job may name any duration, and the sums must not overflow.
Duration summable(Duration time) { return std::clamp<Duration>(time, 0s, 24h * 365); }

Duration time_before(const TaskGroup& group, StopTurn turn) {
  auto sum = summable(longest_stop_delay(group));
  for (const auto earlier : {StopTurn::leader, StopTurn::others, StopTurn::sidecars}) {
    Duration longest{};
    for (const auto& task : group.tasks)
      if (earlier < turn && stop_turn(task) == earlier)
        longest = std::max(longest, summable(task.shutdown_delay) + summable(task.kill_timeout));
    sum += longest;
  }
  return sum;
}

}  // namespace

Duration signal_delay(const TaskGroup& group, const Task& task) {
  return time_before(group, stop_turn(task)) + summable(task.shutdown_delay);
}

Duration stop_time(const TaskGroup& group) { return time_before(group, StopTurn::never); }

std::optional<Duration> time_to_end_unheard(const Allocation& alloc) {
  constexpr Duration kForEver = 24h * 365 * 100;  // more would overflow
  const auto after = absence(alloc).stop_after;
  if (!after || *after <= Duration::zero()) return std::nullopt;
  return std::min(*after, kForEver) + stop_time(*alloc.job->group(alloc.task_group));
}

Duration longest_stop_delay(const TaskGroup& group) {
  const bool drains =
      !group.networks.empty() && group.networks.front().in_cluster() && group.shutdown_delay != 0s;
  return std::max<Duration>(group.shutdown_delay.value_or(0s), drains ? limits::kDrainMax : 0s);
}

}  // namespace core::model
