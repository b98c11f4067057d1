// SPDX-License-Identifier: MPL-2.0
// Decides whether an allocation is healthy: by its `update` block in a deployment, else by its `migrate`
// block if it replaces another. It is healthy when its tasks have run, and the checks of its services have
// passed, for min_healthy_time without a break. It is unhealthy when a task fails or ends, or when it is not
// healthy by healthy_deadline. The verdict stays, except that a healthy allocation may become unhealthy.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/client/io.h"
#include "core/client/lifecycle.h"

namespace core::client {

// How long an allocation must work before it counts as healthy.
Duration min_healthy_time(const model::Allocation& alloc);

// Whether the task may complete (Task::may_complete), and has done so by itself.
bool has_done_its_work(const model::Task& task, const model::TaskState& state);
// Whether the task is down, and has had the restarts of RestartPolicy::unhealthy_after.
bool keeps_crashing(const model::Task& task, const model::TaskState& state);

class Health {
 public:
  // The state of the allocation's tasks.
  struct Tasks {
    bool failed = false;    // a task has failed, or has ended although it should keep running
    bool running = false;   // all tasks that should run do
    WallTime since;         // when the last of them began
    bool complete = false;  // all have ended successfully, as they may
    bool crashing = false;  // one is down, and has had the restarts of `unhealthy_after`
  };

  // The allocation as the servers have it now: one that belongs to another deployment than before is judged
  // again.
  void watch(const model::Allocation& alloc, Now now);
  // The allocation no longer waits for others: healthy_deadline counts from now.
  void begin(Now now) { give_up_at_ = now.at + healthy_deadline_; }
  // `failed_start`: a check has not passed within its start_period.
  void on_checks(bool good, bool failed_start = false) {
    checks_good_ = good;
    failed_start_ = failed_start;
  }
  void look(const Tasks& tasks, Now now);
  std::optional<Instant> next_deadline() const;
  // The verdict as it is reported.
  const model::AllocHealth& verdict() const { return verdict_; }

 private:
  void find(bool healthy, Now now) { verdict_.healthy = healthy, verdict_.at = {now.wall}; }

  std::optional<DeploymentId> deployment_;  // as of the last watch(); an empty id if there is none
  bool judged_ = false;                     // not with health_check = "manual", where users set the health
  bool uses_services_ = false;              // health_check is not "task_states"
  bool needs_checks_ = false, failed_start_ = false;
  std::optional<bool> checks_good_;  // also false while Consul refuses a service
  Duration min_healthy_time_{}, healthy_deadline_{};
  Instant give_up_at_ = Instant::max();
  std::optional<Instant> good_since_;
  model::AllocHealth verdict_;
};

}  // namespace core::client
