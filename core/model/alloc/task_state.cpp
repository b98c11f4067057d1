// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/task_state.h"

#include <algorithm>

#include "core/base/text/keyword.h"

namespace core::model {
namespace {

// Events of these types tell a pending task why it cannot start.
constexpr std::string_view kObstacleEvents[] = {kTemplateEvent, "Vault", "Consul", "Identity", "Volumes"};

}  // namespace

EventCause cause_of(const TaskEvent& event) {
  if (const auto named = event.details.find(kCauseDetail); named != event.details.end())
    return from_word<EventCause>(named->second).value_or(EventCause::none);
  if (event.type == "Not Restarting") return EventCause::crash;
  if (event.type == "Restarting") {
    const auto reason = event.details.find("restart_reason");
    if (reason == event.details.end() || reason->second.empty()) return EventCause::request;
    return reason->second.find("interrupted") != std::string::npos ? EventCause::interruption
                                                                   : EventCause::crash;
  }
  if (event.type == kTemplateEvent &&
      event.display_message.starts_with("Template failed, its file stays as it was"))
    return EventCause::template_failure;
  return std::ranges::find(kObstacleEvents, event.type) != std::end(kObstacleEvents) ? EventCause::obstacle
                                                                                     : EventCause::none;
}

const TaskEvent* template_failure(const TaskState& task) {
  const auto last = std::find_if(task.events.rbegin(), task.events.rend(),
                                 [](const TaskEvent& event) { return event.type == kTemplateEvent; });
  return last != task.events.rend() && cause_of(*last) == EventCause::template_failure ? &*last : nullptr;
}

bool has_unpassed_check(const TaskStates& states, std::string_view service) {
  return std::ranges::any_of(states, [&](const auto& task) {
    const auto& checks = task.second.checks;
    return std::ranges::find(checks, service, &UnpassedCheck::service) != checks.end();
  });
}

const ClusterPresence* presence_in(const TaskStates& states) {
  for (const auto& [name, task] : states)
    if (task.network) return &*task.network;
  return nullptr;
}

std::optional<Prefetched> prefetched_of(const TaskStates& states) {
  for (const auto& [name, task] : states)
    if (task.prefetched) return task.prefetched;
  return std::nullopt;
}

}  // namespace core::model
