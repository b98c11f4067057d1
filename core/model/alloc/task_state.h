// SPDX-License-Identifier: MPL-2.0
// A client's report on each task of an allocation.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/fields_once.h"

namespace core::model {

enum class TaskStatus { pending, running, dead };
constexpr std::array<std::string_view, 3> words(TaskStatus) { return {"pending", "running", "dead"}; }

// One thing that happened to a task. Details hold numbers as text (exit_code, signal, ...).
struct TaskEvent {
  std::string type;
  WallTime time;
  std::string display_message;
  std::map<std::string, std::string> details;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Type", &TaskEvent::type);
    visit("Time", &TaskEvent::time);
    visit("DisplayMessage", &TaskEvent::display_message);
    visit("Details", &TaskEvent::details);
  }
};
inline constexpr std::size_t kTaskEventsKept = 10;

struct TaskState {
  TaskStatus state = TaskStatus::pending;
  bool failed = false;
  std::uint64_t restarts = 0;
  Timestamp last_restart, started_at, finished_at;
  std::vector<TaskEvent> events;  // oldest first, newest kTaskEventsKept
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("State", &TaskState::state);
    visit("Failed", &TaskState::failed);
    visit("Restarts", &TaskState::restarts);
    visit("LastRestart", &TaskState::last_restart);
    visit("StartedAt", &TaskState::started_at);
    visit("FinishedAt", &TaskState::finished_at);
    visit("Events", &TaskState::events);
  }
  bool successful() const { return state == TaskStatus::dead && !failed; }
};
using TaskStates = std::map<std::string, TaskState>;  // by the task's name

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::TaskState)
}  // namespace core
