// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/schedules.h"

#include <algorithm>

#include "cli/features/compose/project/seeds.h"

namespace cli::compose {
namespace {

using core::compose::kScheduleMeta;
using core::compose::schedule_job_id;

// The job ids of the schedule's runs, oldest first.
core::Result<std::vector<std::string>> runs_of_schedule(const Call& call, const std::string& id) {
  TRY(auto ids, job_ids(call, id + "/periodic-"));
  std::ranges::sort(ids);
  return ids;
}

JobVersion switched_schedule(const Schedule& schedule, bool enabled) {
  JobVersion out{{}, schedule.job.job_modify_index};
  out.file.job = schedule.job;
  out.file.job.stop = false;
  out.file.job.periodic->enabled = enabled;
  return out;
}

core::Status enable_schedule(const Call& call, const Schedule& schedule, bool enabled) {
  if (schedule.is_paused() != enabled) return core::ok_status();
  const auto version = switched_schedule(schedule, enabled);
  TRY(submit(call, version.file, version.replaces));
  return core::ok_status();
}

core::Result<std::vector<std::string>> announce_stale(const Call& call, const std::string& project,
                                                      const std::vector<std::string>& ids,
                                                      const core::model::Job* wanted, bool dry_run) {
  std::vector<std::string> out;
  for (const auto& service : core::compose::stale_schedules(project, ids, wanted)) {
    const auto id = schedule_job_id(project, service);
    TRY(const auto job, registered_job(call, id));
    if (job && !job->meta.contains(kScheduleMeta)) continue;
    call.say((dry_run ? "==> Would remove the schedule of " : "==> Removing the schedule of ") + service);
    out.push_back(id);
  }
  return out;
}

}  // namespace

core::Status ScheduleUpdate::prepare(const Call& call, const core::compose::Project& project,
                                     const core::model::Job& next, const Names& services,
                                     const Names& paused) {
  changed_.clear();
  for (const auto& service : core::compose::scheduled_services(next)) {
    if (!services.contains(service)) continue;
    const auto id = schedule_job_id(project.name, service);
    TRY(const auto registered, registered_job(call, id));
    if (registered && !registered->meta.contains(kScheduleMeta)) return foreign_job(id);
    const core::compose::OneOff one_off{.service = service, .job_id = id, .scheduled = true};
    TRY(auto translation, project::job_of(call, project, true, one_off, core::compose::images_in(&next)));
    TRY(project::settle_seeds(call, translation, {}));
    auto file = project::as_job_file(call, std::move(translation));
    TRY(const auto reply, project::plan_of(call, file));
    TRY(const auto plan, call.shown<project::Planned>("Error during plan", reply.body.root()));
    if (!plan.diff || plan.diff->type != core::model::DiffType::none || paused.contains(service))
      changed_.push_back({std::move(file), plan.job_modify_index});
  }
  return core::ok_status();
}

core::Status ScheduleUpdate::prepare_resumption(const Call& call, const Stack& stack, const Names& services) {
  TRY(const auto schedules, schedules_of(call, stack, services));
  for (const auto& schedule : schedules)
    if (schedule.is_paused()) changed_.push_back(switched_schedule(schedule, true));
  return core::ok_status();
}

void ScheduleUpdate::announce(const Call& call, bool dry_run) const {
  for (const auto& [file, replaces] : changed_)
    call.say((dry_run ? "==> Would schedule " : "==> Scheduled ") +
             file.job.meta.at(core::model::kOneOffMeta) + " at " + file.job.meta.at(kScheduleMeta));
}

core::Result<std::vector<std::string>> announce_removed_schedules(const Call& call,
                                                                  const std::string& project,
                                                                  const core::model::Job* wanted,
                                                                  bool dry_run) {
  TRY(const auto ids, job_ids(call, schedule_job_id(project)));
  return announce_stale(call, project, ids, wanted, dry_run);
}

// Reads the project's job after listing the periodic jobs. So a schedule that another user is just adding is
// in the job, and is not removed as stale.
core::Status remove_schedules(const Call& call, const std::string& project, Removal which) {
  TRY(const auto ids, job_ids(call, schedule_job_id(project)));
  std::optional<core::model::Job> wanted;
  if (which == Removal::stale && !ids.empty()) {
    TRY(wanted, registered_job(call, project));
  }
  TRY(const auto removed, announce_stale(call, project, ids, wanted ? &*wanted : nullptr, false));
  for (const auto& id : removed) TRY(remove_with_runs(call, id));
  return core::ok_status();
}

// Stops the periodic job before listing its runs, so that no new run is missed. Purges it last, since the
// runs use its attachments.
core::Status remove_with_runs(const Call& call, const std::string& id) {
  TRY(const auto registered, registered_job(call, id));
  if (registered) TRY(stop_job(call, id));
  TRY(const auto runs, runs_of_schedule(call, id));
  for (const auto& run : runs) {
    TRY(stop_job(call, run));
    TRY(purge_job(call, run));
  }
  return registered ? purge_job(call, id) : core::ok_status();
}

core::Status stop_runs(const Call& call, const std::string& id) {
  TRY(const auto runs, runs_of_schedule(call, id));
  for (const auto& run : runs) {
    TRY(const auto job, registered_job(call, run));
    if (job && (job->status != core::model::JobStatus::dead || job->stop)) TRY(stop_job(call, run));
  }
  return core::ok_status();
}

core::Result<std::vector<Schedule>> schedules_of(const Call& call, const Stack& stack,
                                                 const Names& services) {
  std::vector<Schedule> out;
  for (const auto& service : stack.job ? core::compose::scheduled_services(*stack.job) : Names()) {
    if (!services.contains(service)) continue;
    const auto id = schedule_job_id(stack.name, service);
    TRY(auto job, registered_job(call, id));
    if (!job || !job->periodic || !job->meta.contains(kScheduleMeta)) {
      call.err("Warning: the schedule of " + service + " is not registered; 'nomad compose up' does that");
      continue;
    }
    TRY(const auto runs, runs_of_schedule(call, id));
    out.push_back({service, std::move(*job), runs.empty() ? "" : runs.back()});
  }
  return out;
}

core::Status pause_schedules(const Call& call, const Stack& stack, const Names& services) {
  TRY(const auto schedules, schedules_of(call, stack, services));
  for (const auto& schedule : schedules) TRY(enable_schedule(call, schedule, false));
  for (const auto& schedule : schedules) TRY(stop_runs(call, schedule.job.id.text));
  return core::ok_status();
}

core::Status plan_pauses(const Call& call, const Stack& stack, const Names& services, ProjectChange& change) {
  TRY(const auto schedules, schedules_of(call, stack, services));
  for (const auto& schedule : schedules) {
    if (!schedule.is_paused()) change.jobs.push_back(switched_schedule(schedule, false));
    change.work.paused_schedules.push_back(schedule.job.id.text);
  }
  return core::ok_status();
}

core::Status resume_schedules(const Call& call, const Stack& stack, const Names& services) {
  TRY(const auto schedules, schedules_of(call, stack, services));
  for (const auto& schedule : schedules) {
    TRY(enable_schedule(call, schedule, true));
    if (schedule.is_paused())
      call.say("==> Scheduled " + schedule.service + " at " + schedule.job.meta.at(kScheduleMeta));
  }
  return core::ok_status();
}

}  // namespace cli::compose
