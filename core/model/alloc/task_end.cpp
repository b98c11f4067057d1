// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/task_end.h"

#include <algorithm>

namespace core::model {
namespace {

constexpr std::string_view kOwnRules[] = {"Leader Task Dead", "Main Tasks Dead", "Sibling Task Failed"};

bool ended_by_its_group(const TaskState& state) {
  return std::any_of(state.events.begin(), state.events.end(), [](const TaskEvent& event) {
    return std::find(std::begin(kOwnRules), std::end(kOwnRules), event.type) != std::end(kOwnRules);
  });
}

}  // namespace

bool orders_end(const TaskEvent& event) {
  return event.type == "Restart Signaled" || event.details.contains("kill_reason");
}

bool interrupted(const TaskStates& states) {
  return std::any_of(states.begin(), states.end(), [](const auto& entry) {
    const auto& state = entry.second;
    return state.successful() && !state.events.empty() && state.events.back().type == "Killed" &&
           !ended_by_its_group(state);
  });
}

std::string end_of(const TaskState& task) {
  const auto ends = [](const TaskEvent& event) {
    return event.type == "Terminated" || event.type.find("Fail") != event.type.npos;
  };
  const auto found = std::find_if(task.events.rbegin(), task.events.rend(), ends);
  if (found != task.events.rend()) {
    const auto begin =
        std::find_if(found, task.events.rend(), [](const auto& event) { return event.type == "Started"; });
    const auto order = std::find_if(found, begin, orders_end);
    return order != begin && found->type == "Terminated" ? order->display_message : found->display_message;
  }
  const auto last = std::find_if(task.events.rbegin(), task.events.rend(),
                                 [](const auto& event) { return event.type != "Not Restarting"; });
  return last == task.events.rend() ? "" : last->display_message;
}

}  // namespace core::model
