// SPDX-License-Identifier: MPL-2.0
// A client's report on each task of an allocation.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/base/fields_once.h"
#include "core/model/node/condition.h"

namespace core::model {

enum class TaskStatus { pending, running, dead };
constexpr std::array<std::string_view, 3> words(TaskStatus) { return {"pending", "running", "dead"}; }

// What an event means for the health of its task, where its type alone does not say.
enum class EventCause : std::uint8_t {
  none,
  crash,             // the task is restarted, or given up, because it has failed
  request,           // it is restarted because a user or a template has asked for that
  interruption,      // it is restarted because its machine has ended it
  obstacle,          // it cannot start before something else is repaired
  template_failure,  // a template does not render, and its file stays as it was
};
constexpr std::array<std::string_view, 6> words(EventCause) {
  return {"none", "crash", "request", "interruption", "obstacle", "template_failure"};
}
inline constexpr const char* kCauseDetail = "cause";  // its key in TaskEvent::details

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

// A check that fails or has not run yet. Those that pass are not reported, so steady checks cost nothing.
struct UnpassedCheck {
  std::string service, check;  // both empty: a service could not be registered
  bool pending = false;
  std::string output;       // the beginning of its first failure; empty for scripts, which may print secrets
  bool has_passed = false;  // so this is no slow start
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Service", &UnpassedCheck::service);
    visit("Check", &UnpassedCheck::check);
    visit("Pending", &UnpassedCheck::pending);
    visit("Output", &UnpassedCheck::output);
    visit("HasPassed", &UnpassedCheck::has_passed, kLevel4);
  }
  friend bool operator==(const UnpassedCheck&, const UnpassedCheck&) = default;
};

inline constexpr std::string_view kVariableSource = "variable ";  // followed by its path

// The last change of a template to which the task had to react.
struct TemplateChange {
  WallTime time;
  std::vector<std::string> sources;  // "variable nomad/jobs/web", "service db"; never their values
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Time", &TemplateChange::time);
    visit("Sources", &TemplateChange::sources);
  }
  friend bool operator==(const TemplateChange&, const TemplateChange&) = default;
};

// The node has fetched the images and artifacts of a newer version of the job, or has given up.
struct Prefetched {
  std::uint64_t job_modify_index = 0;
  std::string error;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobModifyIndex", &Prefetched::job_modify_index);
    visit("Error", &Prefetched::error);
  }
  friend bool operator==(const Prefetched&, const Prefetched&) = default;
};

// Connections of a group in the cluster network that a rule has refused.
struct Refusal {
  WallTime time;          // of the first
  std::string text;       // a clause that names both ends, the port and the rule
  std::string from = {};  // the address of the first sender, if they came to this group
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Time", &Refusal::time);
    visit("Text", &Refusal::text);
    visit("From", &Refusal::from);
  }
  friend bool operator==(const Refusal&, const Refusal&) = default;
};

// What a node says of a group in the cluster network.
struct ClusterPresence {
  std::string address;
  std::vector<std::string> services = {};  // registered now; their checks are in the same report
  std::vector<Refusal> refusals = {};      // recent ones
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Address", &ClusterPresence::address);
    visit("Services", &ClusterPresence::services);
    visit("Refusals", &ClusterPresence::refusals);
  }
  friend bool operator==(const ClusterPresence&, const ClusterPresence&) = default;
};

struct TaskState {
  TaskStatus state = TaskStatus::pending;
  bool failed = false;
  std::uint64_t restarts = 0;
  Timestamp last_restart, started_at, finished_at;
  std::vector<TaskEvent> events;  // oldest first, newest limits::kTaskEventsKept
  // These are left out of the API while they are empty. What concerns the whole
  // group is with its first task.
  std::vector<UnpassedCheck> checks = {};
  std::optional<TemplateChange> template_change = {};
  std::optional<Prefetched> prefetched = {};
  Conditions conditions = {};
  // Nanoseconds from the node's times above to the leader's clock: task_clock.h. Mostly unset.
  std::optional<std::int64_t> lag = {};
  std::optional<ClusterPresence> network = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("State", &TaskState::state);
    visit("Failed", &TaskState::failed);
    visit("Restarts", &TaskState::restarts);
    visit("LastRestart", &TaskState::last_restart);
    visit("StartedAt", &TaskState::started_at);
    visit("FinishedAt", &TaskState::finished_at);
    visit("Events", &TaskState::events);
    visit("UnpassedChecks", &TaskState::checks, kLevel3);
    visit("TemplateChange", &TaskState::template_change, kLevel3);
    visit("Prefetched", &TaskState::prefetched, kLevel3);
    visit("Conditions", &TaskState::conditions, kLevel4);
    visit("Lag", &TaskState::lag, kLevel4);
    visit("ClusterNetwork", &TaskState::network, kLevel4);
  }
  bool successful() const { return state == TaskStatus::dead && !failed; }
};
using TaskStates = std::map<std::string, TaskState>;  // by the task's name

inline constexpr const char* kTemplateEvent = "Template";

// Events that release 0.3 has stored name no cause. Only here is it then guessed from the event's texts.
EventCause cause_of(const TaskEvent& event);
// The event that says why a template of the running task is out of date; null if none is.
const TaskEvent* template_failure(const TaskState& task);
// Whether an instance of this service fails a check, or has one that has not run yet.
bool has_unpassed_check(const TaskStates& states, std::string_view service);
std::optional<Prefetched> prefetched_of(const TaskStates& states);
// Null unless the group has been in the cluster network.
const ClusterPresence* presence_in(const TaskStates& states);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::TaskState)
}  // namespace core
