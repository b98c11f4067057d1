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

// Stops the periodic job before listing its runs, so that no new run is missed. Purges it last, since the
// runs use its attachments.
core::Status remove_schedule(const Call& call, const std::string& id, bool registered) {
  if (registered) TRY(stop_job(call, id));
  TRY(const auto runs, runs_of_schedule(call, id));
  for (const auto& run : runs) {
    TRY(stop_job(call, run));
    TRY(purge_job(call, run));
  }
  return registered ? purge_job(call, id) : core::ok_status();
}

core::Status enable_schedule(const Call& call, const Schedule& schedule, bool enabled) {
  if (schedule.is_paused() != enabled) return core::ok_status();
  ReadJob file;
  file.job = schedule.job;
  file.job.stop = false;
  file.job.periodic->enabled = enabled;
  TRY(submit(call, file, schedule.job.job_modify_index));
  return core::ok_status();
}

}  // namespace

core::Status ScheduleUpdate::prepare(const Call& call, const core::compose::Project& project,
                                     const core::model::Job& next, const Names& services) {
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
    if (!plan.diff || plan.diff->type != core::model::DiffType::none)
      changed_.emplace_back(std::move(file), plan.job_modify_index);
  }
  return core::ok_status();
}

core::Status ScheduleUpdate::carry_out(const Call& call, const std::string& project, bool dry_run) const {
  for (const auto& [file, index] : changed_) {
    if (!dry_run) TRY(submit(call, file, index));
    call.say((dry_run ? "==> Would schedule " : "==> Scheduled ") +
             file.job.meta.at(core::model::kOneOffMeta) + " at " + file.job.meta.at(kScheduleMeta));
  }
  return dry_run ? core::ok_status() : remove_schedules(call, project, Removal::stale);
}

// Reads the project's job after listing the periodic jobs. So a schedule that another user is just adding is
// in the job, and is not removed as stale.
core::Status remove_schedules(const Call& call, const std::string& project, Removal which) {
  TRY(const auto ids, job_ids(call, schedule_job_id(project)));
  std::optional<core::model::Job> wanted;
  if (which == Removal::stale && !ids.empty()) {
    TRY(wanted, registered_job(call, project));
  }
  for (const auto& service : core::compose::stale_schedules(project, ids, wanted ? &*wanted : nullptr)) {
    const auto id = schedule_job_id(project, service);
    TRY(const auto job, registered_job(call, id));
    if (job && !job->meta.contains(kScheduleMeta)) continue;
    const bool dry = which == Removal::dry_run_of_all;
    call.say((dry ? "==> Would remove the schedule of " : "==> Removing the schedule of ") + service);
    if (!dry) TRY(remove_schedule(call, id, job.has_value()));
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
  for (const auto& schedule : schedules) {
    TRY(const auto runs, runs_of_schedule(call, schedule.job.id.text));
    for (const auto& run : runs) {
      TRY(const auto job, registered_job(call, run));
      if (job && (job->status != core::model::JobStatus::dead || job->stop)) TRY(stop_job(call, run));
    }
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
