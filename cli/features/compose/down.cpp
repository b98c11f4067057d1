// SPDX-License-Identifier: MPL-2.0
// `compose down`.
#include <algorithm>

#include "cli/features/compose/change.h"
#include "cli/features/compose/project/checkout_guard.h"
#include "cli/features/compose/schedules.h"
#include "cli/features/compose/up.h"
#include "core/features/compose/job/volume_removal.h"
#include "core/model/job/depends_on.h"

namespace cli::compose {
namespace {

using project::ProjectVolume;

Names volume_sources(const core::model::Job& job) {
  Names out;
  for (const auto& group : job.groups)
    for (const auto& [label, volume] : group.volumes) out.insert(volume.source);
  return out;
}

bool is_among(const ProjectVolume& volume, const Names& sources) {
  return sources.contains(volume.name) || sources.contains(volume.name.substr(0, volume.name.find('[')));
}

// The volumes that the project has created, but for those that it now uses as external ones.
core::Result<std::vector<ProjectVolume>> own_volumes(const Call& call, const Stack& stack) {
  TRY(auto volumes, project::host_volumes(call));
  Names external;
  if (stack.files)
    for (const auto& volume : stack.files->root["volumes"].children)
      if (volume["external"].is_true()) external.insert(volume["name"].text);
  if (stack.job)
    for (const auto& group : stack.job->groups)
      for (const auto& [label, volume] : group.volumes)
        if (!volume.create) external.insert(volume.source);
  std::erase_if(volumes, [&](const ProjectVolume& volume) {
    return external.contains(volume.name) ||
           (volume.created_by != stack.name && !volume.created_by.starts_with(one_off_prefix(stack.name)) &&
            !volume.created_by.starts_with(core::compose::schedule_job_id(stack.name)));
  });
  return volumes;
}

// The job without these services, and without those that depend on them.
core::model::Job without_services(core::model::Job job, const Names& named) {
  const auto gone = core::compose::with_dependents(job, named, {});
  std::erase_if(job.groups, [&](const auto& group) { return gone.contains(group.name); });
  for (auto& group : job.groups)
    std::erase_if(group.tasks, [&](const auto& task) { return gone.contains(task.name); });
  return job;
}

ProjectChange shutdown_of(const Stack& stack) {
  return {.verb = core::model::ProjectVerb::down,
          .project = stack.name,
          .base = stack.job ? stack.job->job_modify_index : core::Index()};
}

// Returns the exit code.
core::Result<int> carry_out_shutdown(const Call& call, ProjectChange change) {
  if (call.has("dry-run")) return delete_volumes(call, change.volumes, true);
  TRY(const auto applied, apply_change(call, std::move(change)));
  return applied.code;
}

core::Result<int> remove_services(const Call& call, const Stack& stack, core::model::Job rest,
                                  std::vector<ProjectVolume> volumes) {
  // To submit a stopped job would start it.
  auto removed = stack.job->stop ? Names() : services_of(*stack.job);
  for (const auto& name : services_of(rest)) removed.erase(name);
  for (const auto& name : removed)
    call.say((call.has("dry-run") ? "==> Would remove service " : "==> Removing service ") + name);
  const auto used = volume_sources(rest);
  std::erase_if(volumes, [&](const ProjectVolume& volume) { return is_among(volume, used); });
  auto change = shutdown_of(stack);
  change.volumes = std::move(volumes);
  if (!call.has("dry-run") && !removed.empty()) {
    TRY(const auto now, progress_of(call, *stack.job));
    TRY(change.work.removed_jobs, announce_removed_schedules(call, stack.name, &rest, false));
    TRY(change.add_version(now, {}, std::move(rest)));
    change.work.ending_services.assign(removed.begin(), removed.end());
  } else if (!call.has("dry-run")) {
    // The job is stopped already, but `nomad job stop` does not stop its periodic jobs.
    TRY(plan_pauses(call, stack, {call.words.begin(), call.words.end()}, change));
  }
  return carry_out_shutdown(call, std::move(change));
}

core::Status plan_removal_of_runs(const Call& call, const Stack& stack, ProjectChange& change) {
  TRY(const auto ids, one_off_jobs(call, stack.name));
  for (const auto& id : ids) {
    if (stack.checkout.unconfirmed) {
      TRY(const auto job, registered_job(call, id));
      if (!job || !stack.checkout.may_end(*stack.files, job->meta.at(core::model::kOneOffMeta))) continue;
    }
    call.say((call.has("dry-run") ? "==> Would delete job " : "==> Deleting job ") + id);
    change.work.removed_jobs.push_back(id);
  }
  return core::ok_status();
}

core::Status plan_retirement(const Call& call, const Stack& stack, const Names& services,
                             ProjectChange& change) {
  TRY(core::compose::check_orphans_spared(*stack.job, stack.checkout.doubtful_orphans, services));
  // To submit a stopped job would start it.
  if (stack.job->stop) return core::ok_status();
  TRY(const auto now, progress_of(call, *stack.job));
  auto next = now.job;
  TRY(core::compose::retire_services(now, services, next));
  if (core::to_json(next) != core::to_json(now.job)) TRY(change.add_version(now, services, std::move(next)));
  change.work.ending_services.assign(services.begin(), services.end());
  return plan_pauses(call, stack, services, change);
}

// REQUIRES: the job is registered.
Names services_but_orphans(const Stack& stack) {
  auto out = services_of(*stack.job);
  for (const auto& name : stack.checkout.doubtful_orphans) out.erase(name);
  return out;
}

// `down` for a project with doubtful orphans. The job keeps running for them, and keeps its history.
core::Result<int> down_beside_orphans(const Call& call, const Stack& stack,
                                      std::vector<ProjectVolume> volumes) {
  const auto& orphans = stack.checkout.doubtful_orphans;
  const bool dry = call.has("dry-run");
  const auto ending = call.words.empty() ? services_but_orphans(stack)
                                         : core::compose::with_dependents(
                                               *stack.job, {call.words.begin(), call.words.end()}, orphans);
  TRY(core::compose::check_orphans_spared(*stack.job, orphans, ending));
  warn_of_orphans(call, stack);
  auto change = shutdown_of(stack);
  if (call.words.empty()) TRY(plan_removal_of_runs(call, stack, change));
  for (const auto& name : stack.job->stop ? Names() : ending)
    call.say((dry ? "==> Would remove service " : "==> Removing service ") + name);
  if (!dry) TRY(plan_retirement(call, stack, ending, change));
  auto rest = *stack.job;
  std::erase_if(rest.groups, [&](const auto& group) { return core::compose::has_service(group, ending); });
  const auto used = volume_sources(rest);
  std::erase_if(volumes, [&](const ProjectVolume& volume) {
    return volume.why_kept.empty() && is_among(volume, used);
  });
  change.volumes = std::move(volumes);
  return carry_out_shutdown(call, std::move(change));
}

// The files are not read again, since they may have come from standard input.
core::Status read_job_again(const Call& call, Stack& stack) {
  TRY(stack.job, registered_job(call, stack.name));
  if (stack.job && !is_from_compose(*stack.job)) return foreign_job(stack.name);
  if (!stack.files) return core::ok_status();
  TRY(stack.checkout, project::check_checkout(call, *stack.files, stack.job));
  return core::ok_status();
}

core::Result<int> take_down(const Call& call, const Stack& stack) {
  TRY(check_services(stack, call.words));
  const bool has_orphans = !stack.checkout.doubtful_orphans.empty();
  const core::compose::VolumeRemoval removal(stack.name, stack.files ? &*stack.files : nullptr,
                                             stack.job ? &*stack.job : nullptr, call.words,
                                             call.has("remove-orphans") && !has_orphans);
  std::vector<ProjectVolume> volumes;
  if (call.has("volumes")) {
    TRY(volumes, own_volumes(call, stack));
    for (auto& volume : volumes) volume.why_kept = removal.why_kept(volume.name);
  }
  const bool runs = stack.job && !stack.job->stop, dry = call.has("dry-run");
  if (!call.words.empty()) {
    const auto used = stack.job ? volume_sources(*stack.job) : Names();
    std::erase_if(volumes, [&](const ProjectVolume& volume) { return !is_among(volume, used); });
  }
  if (has_orphans) return down_beside_orphans(call, stack, std::move(volumes));
  if (!call.words.empty() && stack.job)
    if (auto rest = without_services(*stack.job, {call.words.begin(), call.words.end()});
        !rest.groups.empty())
      return remove_services(call, stack, std::move(rest), std::move(volumes));
  auto change = shutdown_of(stack);
  TRY(change.work.removed_jobs, announce_removed_schedules(call, stack.name, nullptr, dry));
  TRY(plan_removal_of_runs(call, stack, change));
  if (runs) call.say((dry ? "==> Would stop project " : "==> Stopping project ") + core::quoted(stack.name));
  change.work.stops_job = stack.job.has_value();
  change.work.purges_job = call.has("volumes") && stack.job && !removal.keeps_job();
  change.volumes = std::move(volumes);
  TRY(const int code, carry_out_shutdown(call, std::move(change)));
  if (dry) return code;
  const bool keeps_data = !call.has("volumes") && stack.job && !volume_sources(*stack.job).empty();
  call.say("==> Project " + core::quoted(stack.name) + (runs ? " is stopped" : " is not running") +
           (keeps_data
                ? ". Its volumes are kept; 'nomad compose down -v' deletes the named and anonymous ones"
                : ""));
  return code;
}

}  // namespace

core::Status retire_services(const Call& call, const Stack& stack, const Names& services) {
  auto change = shutdown_of(stack);
  TRY(plan_retirement(call, stack, services, change));
  TRY(apply_change(call, std::move(change)));
  return core::ok_status();
}

core::Status stop_project(const Call& call, const Stack& stack) {
  if (stack.job && !stack.checkout.doubtful_orphans.empty())
    return retire_services(call, stack, services_but_orphans(stack));
  TRY(remove_schedules(call, stack.name, Removal::all));
  return stop_job(call, stack.name);
}

core::Result<int> down(Call& call) {
  constexpr int kTries = 5;
  TRY(auto stack, find_own_stack(call, Profiles::selected));
  // Stopping the whole project ends a migration on purpose. Removing some services waits for it, if the
  // servers have found that this would kill it.
  auto wait = only_exclusive({}, call.has("dry-run"));
  for (int tries = 1;; ++tries) {
    TRY(const bool waited, await_unlock(call, stack.name, wait));
    if (waited || tries > 1) TRY(read_job_again(call, stack));
    auto code = take_down(call, stack);
    if (code.ok() || code.error().code != core::Errc::in_use || tries == kTries) return code;
    if (!call.words.empty() || !stack.checkout.doubtful_orphans.empty()) wait.services.reset();
  }
}

core::Result<std::vector<ProjectVolume>> anonymous_volumes(const Call& call, const Stack& stack,
                                                           const Names& services) {
  if (!stack.files)
    return core::invalid("Finding the anonymous volumes needs the Compose file; name it with -f");
  if (services.empty()) return std::vector<ProjectVolume>();
  const core::compose::VolumeRemoval removal(stack.name, &*stack.files, nullptr,
                                             {services.begin(), services.end()});
  TRY(auto volumes, own_volumes(call, stack));
  std::erase_if(volumes, [&](const ProjectVolume& volume) { return !removal.is_anonymous(volume.name); });
  return volumes;
}

core::Result<int> delete_anonymous_volumes(const Call& call, const Stack& stack, const Names& services) {
  TRY(const auto volumes, anonymous_volumes(call, stack, services));
  return delete_volumes(call, volumes, false);
}

}  // namespace cli::compose
