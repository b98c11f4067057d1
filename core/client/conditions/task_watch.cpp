// SPDX-License-Identifier: MPL-2.0
#include "core/client/conditions/task_watch.h"

#include <algorithm>
#include <format>
#include <utility>

namespace core::client {
namespace {

constexpr Duration kReadingPausePerTask = 100ms, kShortReadingPause = 2s, kLongReadingPause = 15s;
// A task that could not be read for this long has ended.
constexpr Duration kForgetUnread = 1min;
// A worker that is killed every 20 minutes is one fault, not a series of them.
constexpr watch::Lasting::Holds kKillHolds{0s, 30min};
// Many programs use all that they get while they start.
constexpr watch::Lasting::Holds kThrottleHolds{1min, 30s};
constexpr watch::Lasting::Holds kStopHolds{6s, 4s};
constexpr double kThrottledShare = 0.25, kStillThrottledShare = 0.1;

model::Condition describe_kills(const TaskReading& reading) {
  return {.detail =
              "the kernel has killed a process of the task for lack of memory (OOM kill)" +
              (reading.memory_limit_mb > 0 ? std::format("; the task may use {} MiB", reading.memory_limit_mb)
                                           : std::string())};
}

model::Condition describe_throttling(double share) {
  return {.detail = std::format("the task is throttled: it waits for its CPU limit {:.0f} % of the time",
                                100 * std::min(share, 1.0))};
}

model::Condition describe_stop(const StoppedProcess& process) {
  if (process.pid == 0) return {.detail = "all processes of the task are stopped: it is paused (frozen)"};
  auto name = process.name;  // the task chooses it
  std::ranges::replace_if(
      name, [](char c) { return c < ' ' || c > '~'; }, '?');
  return {
      .subject = name,
      .detail = std::format("the process {} ({}) is stopped, by SIGSTOP or a debugger", process.pid, name)};
}

}  // namespace

// What an adopted task has counted so far may be days old.
TaskWatch::Watched TaskWatch::first_seen(const TaskReading& reading, Instant now) {
  const auto resume = [&](watch::Lasting::Holds holds, model::ConditionKind kind) {
    return watch::Lasting(holds, model::find_condition(reading.reported, kind) != nullptr);
  };
  return {.last = reading,
          .read_at = now,
          .killing = resume(kKillHolds, model::ConditionKind::oom_kills),
          .throttled = resume(kThrottleHolds, model::ConditionKind::cpu_throttled),
          .stopped = resume(kStopHolds, model::ConditionKind::process_stopped),
          .killed = !reading.adopted && reading.oom_kills > 0};
}

void TaskWatch::compare(Watched& task, const TaskReading& reading, Instant now,
                        std::vector<ConditionChanged>& out) {
  using enum model::ConditionKind;
  const auto judge = [&](watch::Lasting& fault, model::ConditionKind kind, bool faulty,
                         const auto& describe) {
    if (!fault.observe(faulty, now)) return;
    out.push_back({reading.task, kind, faulty ? std::optional(describe()) : std::nullopt});
  };
  // A kill counts one reading later: if it has hit the main process, the run is over by then.
  judge(task.killing, oom_kills, std::exchange(task.killed, reading.oom_kills > task.last.oom_kills),
        [&] { return describe_kills(reading); });
  const auto waited = reading.throttled_ns - std::min(task.last.throttled_ns, reading.throttled_ns);
  const auto share = static_cast<double>(waited) / static_cast<double>((now - task.read_at).count());
  judge(task.throttled, cpu_throttled,
        !reading.batch && share >= (task.throttled.faulty() ? kStillThrottledShare : kThrottledShare),
        [&] { return describe_throttling(share); });
  judge(task.stopped, process_stopped, reading.stopped && reading.stopped == task.last.stopped,
        [&] { return describe_stop(*reading.stopped); });
  task.last = reading;
  task.read_at = now;
}

std::vector<ConditionChanged> TaskWatch::advance(const std::vector<TaskReading>& readings, Instant now) {
  next_reading_ = now + std::clamp(kReadingPausePerTask * static_cast<std::int64_t>(readings.size()),
                                   kShortReadingPause, kLongReadingPause);
  std::vector<ConditionChanged> out;
  for (const auto& reading : readings) {
    const auto known = tasks_.find(reading.task);
    if (known == tasks_.end() || known->second.last.run != reading.run)
      tasks_.insert_or_assign(reading.task, first_seen(reading, now));
    else if (now > known->second.read_at)
      compare(known->second, reading, now, out);
  }
  std::erase_if(tasks_, [&](const auto& task) { return now - task.second.read_at > kForgetUnread; });
  return out;
}

}  // namespace core::client
