// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/task_clock.h"

#include <algorithm>

namespace core::model {
namespace {

constexpr Duration kLagIgnored = std::chrono::seconds(3);  // a report takes some time to arrive
// Nodes are untrusted. Within this bound, about 73 years, no sum of times overflows.
constexpr std::int64_t kNanosecondsSummed = std::int64_t{1} << 61;

std::int64_t summable(std::int64_t ns) { return std::clamp(ns, -kNanosecondsSummed, kNanosecondsSummed); }

}  // namespace

void measure_lag(TaskStates& reported, const PackedStates& stored, WallTime now) {
  std::optional<TaskStates> before;
  for (auto& [name, task] : reported) {
    task.lag.reset();
    if (task.events.empty()) continue;
    const auto newest = task.events.back().time;
    const Duration lag(now.ns - summable(newest.ns));
    if (std::chrono::abs(lag) <= kLagIgnored) continue;
    if (!before) before = stored.unpack();
    const auto& known = (*before)[name];
    task.lag = !known.events.empty() && known.events.back().time == newest ? known.lag : lag.count();
  }
}

TaskStates by_leader_clock(const PackedStates& stored) {
  auto out = stored.unpack();
  for (auto& [name, task] : out) {
    const auto lag = summable(task.lag.value_or(0));
    const auto correct = [lag](WallTime& time) {
      if (time.set()) time.ns = summable(summable(time.ns) + lag);
    };
    for (auto* time : {&task.started_at, &task.finished_at, &task.last_restart}) correct(time->at);
    for (auto& event : task.events) correct(event.time);
    if (task.template_change) correct(task.template_change->time);
  }
  return out;
}

}  // namespace core::model
