// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/task_state.h"

#include <algorithm>

namespace core::model {

const TaskEvent* template_failure(const TaskState& task) {
  const auto last = std::find_if(task.events.rbegin(), task.events.rend(),
                                 [](const TaskEvent& event) { return event.type == kTemplateEvent; });
  return last != task.events.rend() && last->display_message.starts_with(kTemplateFailed) ? &*last : nullptr;
}

bool has_unpassed_check(const TaskStates& states, std::string_view service) {
  return std::ranges::any_of(states, [&](const auto& task) {
    const auto& checks = task.second.checks;
    return std::ranges::find(checks, service, &UnpassedCheck::service) != checks.end();
  });
}

std::optional<Prefetched> prefetched_of(const TaskStates& states) {
  for (const auto& [name, task] : states)
    if (task.prefetched) return task.prefetched;
  return std::nullopt;
}

}  // namespace core::model
