// SPDX-License-Identifier: MPL-2.0
// The periodic jobs of a project (core/features/compose/job/schedule.h). Each command changes the project's
// job first, and then brings the periodic jobs in line with it.
#pragma once

#include "cli/features/compose/change.h"
#include "cli/features/compose/project/project.h"
#include "core/features/compose/job/schedule.h"

namespace cli::compose {

// The periodic jobs that `up` has to register.
class ScheduleUpdate {
 public:
  // Plans the periodic jobs of those `services` that are scheduled in `next`, the project's job. Changes
  // nothing. Those of `paused` are registered even if they are unchanged, because `up -V` disables them.
  core::Status prepare(const Call& call, const core::compose::Project& project, const core::model::Job& next,
                       const Names& services, const Names& paused);
  // Adds the paused schedules of these services, as they are registered.
  core::Status prepare_resumption(const Call& call, const Stack& stack, const Names& services);
  bool empty() const { return changed_.empty(); }
  const std::vector<JobVersion>& versions() const { return changed_; }
  void announce(const Call& call, bool dry_run) const;

 private:
  std::vector<JobVersion> changed_;
};

// Names the periodic jobs of the project that `wanted`, its next job, does not schedule, and returns their
// ids. If `wanted` is null, that is all of them.
core::Result<std::vector<std::string>> announce_removed_schedules(const Call& call,
                                                                  const std::string& project,
                                                                  const core::model::Job* wanted,
                                                                  bool dry_run);
enum class Removal : std::uint8_t { stale, all };
// Deletes periodic jobs with their runs, and waits until those have ended.
core::Status remove_schedules(const Call& call, const std::string& project, Removal which);
// The same for one job, which need not be periodic.
core::Status remove_with_runs(const Call& call, const std::string& id);
// Ends the runs of a periodic job that are under way.
core::Status stop_runs(const Call& call, const std::string& id);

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
// The same as a part of a change.
core::Status plan_pauses(const Call& call, const Stack& stack, const Names& services, ProjectChange& change);
// Enables the schedules again. Runs that were missed are not launched.
core::Status resume_schedules(const Call& call, const Stack& stack, const Names& services);

}  // namespace cli::compose
