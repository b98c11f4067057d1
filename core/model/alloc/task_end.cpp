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

bool interrupted(const TaskStates& states) {
  return std::any_of(states.begin(), states.end(), [](const auto& entry) {
    const auto& state = entry.second;
    return state.successful() && !state.events.empty() && state.events.back().type == "Killed" &&
           !ended_by_its_group(state);
  });
}

}  // namespace core::model
