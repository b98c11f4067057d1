// SPDX-License-Identifier: MPL-2.0
// The restart policy: whether a task is run again after an exit or a failed start, when, and the reason to
// report.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/rng.h"
#include "core/client/io.h"
#include "core/model/alloc/task_state.h"
#include "core/model/job/task.h"

namespace core::client {

struct RestartRules {
  std::int64_t attempts = 0;
  Duration interval{};
  Duration delay{};
  bool mode_delay = false;    // out of attempts: wait for the next interval instead of giving up
  bool on_success = false;    // run again even after an exit that went well
  bool at_most_once = false;  // not even after its machine has interrupted it
};
// Each member comes from the task's own policy or, if it is not set there, from the group's. Batch tasks
// and one-shot lifecycle tasks are not run again after a success.
RestartRules restart_rules(const model::Job& job, const model::TaskGroup& group, const model::Task& task);

struct Restart {
  Duration delay{};
  std::string reason;
  model::EventCause cause = model::EventCause::crash;
};
struct GiveUp {  // the task has failed
  std::string reason;
  std::optional<model::EventCause> cause = {};  // unset: it has crashed
};
struct Finished {  // the task has done its work
  std::string reason;
};
using Verdict = std::variant<Restart, GiveUp, Finished>;

class RestartTracker {
 public:
  explicit RestartTracker(RestartRules rules) : rules_(rules) {}
  // Continues the count of a record.
  RestartTracker(RestartRules rules, std::int64_t attempts, WallTime window_start);

  void set_rules(RestartRules rules) { rules_ = rules; }
  Verdict on_exit(const ExitResult& result, Now now, Rng& rng);
  Verdict on_start_failed(bool recoverable, Now now, Rng& rng);
  // The task did not end by itself, so this does not count as an attempt. `long_ago`: it ended before this
  // agent started.
  Verdict on_interrupted(bool long_ago, Rng& rng) const;

  const RestartRules& rules() const { return rules_; }
  std::int64_t attempts() const { return attempts_; }
  WallTime window_start() const { return window_start_; }

 private:
  void count(Now now);
  Verdict within_policy(Now now, Rng& rng) const;

  RestartRules rules_;
  std::int64_t attempts_ = 0;
  WallTime window_start_;  // wall time, because it outlives the process
};

}  // namespace core::client
