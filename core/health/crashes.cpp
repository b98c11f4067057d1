// SPDX-License-Identifier: MPL-2.0
#include "core/health/crashes.h"

#include <algorithm>

#include "core/base/text/integer.h"
#include "core/model/alloc/task_end.h"
#include "core/model/job/ingress.h"
#include "core/model/job/job.h"

namespace core::health {
namespace {

using model::TaskEvent;

// A task that exits with 0 starts afresh if it has run this long. Sooner, it has hardly worked: it may have
// printed its help, or gone into the background. Visitors notice each restart of a routed service.
constexpr Duration kWorkingRun = 1s, kServingRun = 10s;
// With a longer wait for its restart, the task is missed.
constexpr Duration kFreshStartDelay = 1min;

std::string_view detail_of(const TaskEvent& event, const char* key) {
  const auto found = event.details.find(key);
  return found == event.details.end() ? std::string_view() : found->second;
}

// Whether the restart follows an exit with 0 that the task has chosen itself, after a run of `least`.
bool starts_afresh(const EventCursor& restart, const EventCursor& end, Duration least) {
  const auto exit = std::next(restart);
  if (restart->type != "Restarting" || exit == end || exit->type != "Terminated" ||
      detail_of(*exit, "exit_code") != "0" || detail_of(*exit, "signal") != "0" ||
      detail_of(*exit, "oom_killed") == "true" || !detail_of(*exit, "exit_message").empty() ||
      Duration(parse_integer<std::int64_t>(detail_of(*restart, "start_delay")).value_or(0)) >
          kFreshStartDelay)
    return false;
  const auto start = std::find_if(exit, end, [](const TaskEvent& event) { return event.type == "Started"; });
  return std::none_of(exit, start, model::orders_end) && (start == end || exit->time - start->time >= least);
}

}  // namespace

std::vector<EventCursor> crashes_in(const model::TaskState& task, const model::Allocation& alloc) {
  std::vector<EventCursor> out;
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  const auto end = task.events.rend();
  bool afresh = false;
  for (auto event = task.events.rbegin(); event != end; ++event) {
    if (model::cause_of(*event) != model::EventCause::crash) continue;
    // The exit before the oldest event has been dropped. It counts as the one after it does.
    if (std::next(event) != end)
      afresh = starts_afresh(event, end,
                             group != nullptr && model::asks_for_ingress(*group) ? kServingRun : kWorkingRun);
    if (!afresh) out.push_back(event);
  }
  return out;
}

}  // namespace core::health
