// SPDX-License-Identifier: MPL-2.0
// The periodic jobs of a project (core/features/compose/job/schedule.h). Each command changes the project's
// job first, and then brings the periodic jobs in line with it.
#pragma once

#include "cli/features/compose/project/project.h"
#include "cli/features/compose/stack.h"
#include "core/features/compose/job/schedule.h"

namespace cli::compose {

// The periodic jobs that `up` has to register.
class ScheduleUpdate {
 public:
  // Plans the periodic jobs of those `services` that are scheduled in `next`, the project's job. Changes
  // nothing.
  core::Status prepare(const Call& call, const core::compose::Project& project, const core::model::Job& next,
                       const Names& services);
  bool empty() const { return changed_.empty(); }
  // Registers the planned jobs, and removes the periodic jobs that are no longer wanted. Call it after the
  // project's job is registered.
  core::Status carry_out(const Call& call, const std::string& project, bool dry_run) const;

 private:
  std::vector<std::pair<ReadJob, core::Index>> changed_;  // with the modify index of the registered one
};

enum class Removal : std::uint8_t { stale, all, dry_run_of_all };
// Deletes periodic jobs with their runs, and waits until those have ended.
core::Status remove_schedules(const Call& call, const std::string& project, Removal which);

struct Schedule {
  std::string service;
  core::model::Job job;
  std::string last_run;  // the id of its job; empty if there is none

  bool is_paused() const { return job.stop || !job.periodic->enabled; }
};
// The schedules of those of the services that have one. Warns if a periodic job is missing.
core::Result<std::vector<Schedule>> schedules_of(const Call& call, const Stack& stack, const Names& services);
// The containers of the schedule's last run.
inline core::Result<std::vector<Container>> last_containers(const Call& call, const Schedule& schedule) {
  return schedule.last_run.empty() ? std::vector<Container>() : containers_of(call, schedule.last_run);
}
// Launches no more runs, and ends those that are under way.
core::Status pause_schedules(const Call& call, const Stack& stack, const Names& services);
// Enables the schedules again. Runs that were missed are not launched.
core::Status resume_schedules(const Call& call, const Stack& stack, const Names& services);

}  // namespace cli::compose
