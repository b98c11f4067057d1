// SPDX-License-Identifier: MPL-2.0
// The processes of tasks. They run and end whether there is an agent or not, as under their supervisors.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "core/client/io.h"
#include "core/client/lease/watchdog.h"
#include "tests/sim/world.h"

namespace sim::client {

struct Process {
  std::uint64_t run = 0;
  core::Instant began;
  std::optional<core::Instant> ended = {};
  core::client::ExitResult result = {};
  std::function<void(const Process&)> on_end = {};
  core::client::LeaseWatchdog lease = {};
};

class Processes {
 public:
  explicit Processes(World& world) : world_(world), rng_(world.rng().fork()) {}

  // Fails the run if the task has a process already.
  void start(const core::client::StartTask& order);
  void kill(const core::client::KillTask& order);
  // Hands the lease to the supervisor of the task, if that runs. A process may ignore the kill signal.
  void renew(const core::client::TaskLease& renewed);
  // Both do nothing if the run has no process.
  void end(const core::client::TaskId& task, std::uint64_t run, std::int64_t code);
  void end_in(core::Duration delay, const core::client::TaskId& task, std::uint64_t run, std::int64_t code);
  // Null if this run of the task never began.
  Process* find(const core::client::TaskId& task, std::uint64_t run);
  // Processes that start from now on do not fail.
  void calm() { failing_ = false; }
  bool failing() const { return failing_; }

  bool any_runs() const;
  // For how long its process has run. REQUIRES: runs(task).
  core::Duration current_run(const core::client::TaskId& task) const {
    return world_.now() - processes_.at(task).back().began;
  }
  bool runs(const core::client::TaskId& task) const;
  // The longest that one of the task's processes has run until now.
  core::Duration longest_run(const core::client::TaskId& task) const;

 private:
  void keep_lease(const core::client::TaskId& task, std::uint64_t run,
                  const core::client::LeaseWatchdog::Input& input);

  World& world_;
  core::Rng rng_;
  bool failing_ = true;
  std::map<core::client::TaskId, std::vector<Process>> processes_;  // oldest first
};

}  // namespace sim::client
