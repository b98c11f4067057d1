// SPDX-License-Identifier: MPL-2.0
// What a node keeps on disk, so that an agent that starts again knows its allocations, finds their
// tasks and never acts on assignments older than it has seen.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "core/base/fields.h"
#include "core/model/alloc/alloc.h"

namespace core::client {

struct TaskId {
  AllocId alloc;
  std::string task;
  friend auto operator<=>(const TaskId&, const TaskId&) = default;
};

// How a task's main process ended.
struct ExitResult {
  std::int64_t exit_code = 0;  // 128 + signal when a signal ended it
  std::int64_t signal = 0;
  bool oom_killed = false;
  std::string error;         // why there is no exit code
  bool interrupted = false;  // it was ended with its whole machine or with its supervisor
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ExitCode", &ExitResult::exit_code);
    visit("Signal", &ExitResult::signal);
    visit("OOMKilled", &ExitResult::oom_killed);
    visit("Error", &ExitResult::error);
    visit("Interrupted", &ExitResult::interrupted);
  }
  bool successful() const { return exit_code == 0 && signal == 0 && error.empty(); }
  friend bool operator==(const ExitResult& a, const ExitResult& b) { return same_fields(a, b); }
};

enum class Phase { pending, starting, attaching, running, leaving, killing, backoff, dead };
constexpr std::array<std::string_view, 8> words(Phase) {
  return {"pending", "starting", "attaching", "running", "leaving", "killing", "backoff", "dead"};
}

// What was asked of a task's current run and is not done yet. It is in the record before the request is
// acknowledged, so the next agent completes it.
struct TaskIntent {
  bool stop = false;
  bool fails = false;      // counts as failed once it is stopped
  bool restart = false;    // its process is being stopped for that
  bool anew = false;       // the restart is one of the whole allocation
  bool unhealthy = false;  // this run is ended because it counts as failed
  // Requested while the task was being started or looked for.
  std::string restart_reason;
  std::vector<std::string> signals;

  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Stop", &TaskIntent::stop);
    visit("Fails", &TaskIntent::fails);
    visit("Restart", &TaskIntent::restart);
    visit("Anew", &TaskIntent::anew);
    visit("Unhealthy", &TaskIntent::unhealthy);
    visit("RestartReason", &TaskIntent::restart_reason);
    visit("Signals", &TaskIntent::signals);
  }
};

struct TaskRecord {
  Phase phase = Phase::pending;
  std::uint64_t run = 0;  // which start this is; answers to earlier ones are ignored
  json::Raw handle;       // the driver's, while there is a process
  model::TaskState state;
  std::int64_t attempts = 0;  // restarts counted in the current interval
  WallTime window_start;      // of that interval
  TaskIntent intent = {};
  WallTime delay_until = {};   // the end of the shutdown delay, once that has begun
  bool needs_contact = false;  // see TaskRunner::needs_contact()
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Phase", &TaskRecord::phase);
    visit("Run", &TaskRecord::run);
    visit("Handle", &TaskRecord::handle);
    visit("State", &TaskRecord::state);
    visit("Attempts", &TaskRecord::attempts);
    visit("WindowStart", &TaskRecord::window_start);
    visit("Intent", &TaskRecord::intent);
    visit("DelayUntil", &TaskRecord::delay_until);
    visit("NeedsContact", &TaskRecord::needs_contact);
  }
};

struct AllocSaved {
  model::AllocPtr alloc;  // with its job
};
struct TaskSaved {
  TaskId task;
  TaskRecord record;
};
// The allocation and its tasks are no longer known.
struct AllocForgotten {
  AllocId alloc;
};
// The index of the newest assignments seen, and the cluster that they came from.
struct SeenSaved {
  Index index;
  std::string cluster_id;
};
using Record = std::variant<AllocSaved, TaskSaved, AllocForgotten, SeenSaved>;

struct RestoredAlloc {
  model::AllocPtr alloc;
  std::map<std::string, TaskRecord> tasks;
};
// What an earlier agent left. A new node is a Restored{}.
struct Restored {
  std::vector<RestoredAlloc> allocs;
  SeenSaved seen;
};

}  // namespace core::client
