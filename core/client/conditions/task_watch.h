// SPDX-License-Identifier: MPL-2.0
// Decides from readings of running tasks when a hidden fault begins and ends: the kernel kills children of a
// task, the task waits for its CPU limit, or one of its processes is stopped.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/client/io.h"
#include "core/watch/lasting.h"

namespace core::client {

struct StoppedProcess {
  std::int32_t pid = 0;  // 0: the task's whole control group is frozen
  std::string name = {};
  std::uint64_t cpu_ns = 0;  // a process that is stopped and continued in turn makes progress
  friend bool operator==(const StoppedProcess&, const StoppedProcess&) = default;
};

struct TaskReading {
  TaskId task;
  std::uint64_t run = 0;  // differs after each restart
  bool adopted = false;   // an earlier agent started this run
  bool batch = false;     // it may use up its CPU limit
  std::int64_t memory_limit_mb = 0;
  std::uint64_t throttled_ns = 0, oom_kills = 0;  // since the run began
  std::optional<StoppedProcess> stopped = {};
  model::Conditions reported = {};  // in the task's state
};

class TaskWatch {
 public:
  // When to read all tasks again. The more there are, the longer the pause, so that reading stays cheap.
  Instant next_deadline() const { return next_reading_; }
  // `readings`: one of each task that runs and could be read.
  std::vector<ConditionChanged> advance(const std::vector<TaskReading>& readings, Instant now);

 private:
  struct Watched {
    TaskReading last;
    Instant read_at;
    watch::Lasting killing, throttled, stopped;
    bool killed = false;  // between the last two readings
  };
  static Watched first_seen(const TaskReading& reading, Instant now);
  static void compare(Watched& task, const TaskReading& reading, Instant now,
                      std::vector<ConditionChanged>& out);

  std::map<TaskId, Watched> tasks_;
  Instant next_reading_ = Instant::min();
};

}  // namespace core::client
