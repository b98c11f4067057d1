// SPDX-License-Identifier: MPL-2.0
// The leader's steps in an operation. Each follows from the state alone, so a new leader resumes it.
#include <algorithm>

#include "core/features/compose/job/progress.h"
#include "core/features/compose/model/migrations.h"
#include "core/features/compose/server/commands.h"
#include "core/features/compose/server/lock.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/model/stored_record.h"
#include "core/sched/reconcile/reconcile.h"

namespace core::server {
namespace {

using model::ProjectStage;

// Nodes report the deletion of a volume in its own record, which does not wake the procedure.
constexpr Duration kDeletionsLookedAt = 50ms;
// A schedule may have thousands of runs, and an event has a limited size.
constexpr std::size_t kJobsPerStep = 200;

// Nobody can tell when a container ends on a node that is down. Its volumes cannot be deleted either.
bool may_still_run(const model::AllocBrief& alloc) {
  return !alloc.client_terminal() && alloc.client_status != model::ClientStatus::unknown;
}

class OperationStep {
 public:
  OperationStep(const model::ProjectOperations& project, Setting& s)
      : project_(project),
        operation_(*project.active()),
        work_(operation_.work),
        s_(s),
        job_(s.view.job(project.job())),
        event_{.project = project.job(), .operation = operation_.id, .stage = operation_.stage} {}

  NextStep next() {
    if (operation_.stage == ProjectStage::migrating) return await_migrations();
    if (operation_.exclusive && was_overtaken())
      return go_to(ProjectStage::failed, "the project's job was changed meanwhile");
    return operation_.stage == ProjectStage::stopping ? stop() : delete_volumes();
  }

 private:
  NextStep go_to(ProjectStage stage, std::string error = {}) {
    event_.stage = stage;
    event_.error = std::move(error);
    return {std::move(event_)};
  }

  // The lock does not refuse `nomad job stop`, nor a registration that was in the log already.
  bool was_overtaken() const {
    if (job_) return job_->job_modify_index > operation_.index;
    return !project_.deferred.empty() && !work_.ending_services.empty();
  }

  // A job that somebody has started again is left alone.
  std::vector<model::JobPtr> jobs_to_remove() const {
    std::vector<model::JobPtr> out;
    for (const auto& id : work_.removed_jobs) {
      const model::JobKey wanted{project_.ns, {id}};
      const auto job = s_.view.job(wanted);
      if (job && !job->stop) continue;
      s_.view.each_child(wanted, [&](const model::JobPtr& run) { out.push_back(run); });
      if (job) out.push_back(job);  // last, since the runs use its attachments
    }
    return out;
  }

  std::vector<model::JobPtr> paused_runs() const {
    std::vector<model::JobPtr> out;
    for (const auto& id : work_.paused_schedules) {
      const auto job = s_.view.job({project_.ns, {id}});
      if (job && job->periodic && (job->stop || !job->periodic->enabled))
        s_.view.each_child(key(*job), [&](const model::JobPtr& run) { out.push_back(run); });
    }
    return out;
  }

  bool services_run() const {
    const std::set<std::string> ending(work_.ending_services.begin(), work_.ending_services.end());
    return std::ranges::any_of(s_.view.pick_of(project_.job(), may_still_run), [&](const auto& alloc) {
      // After a later registration, only the allocations that were told to stop are this operation's.
      if (job_ && job_->job_modify_index > operation_.index && !alloc->server_terminal()) return false;
      const auto* group = alloc->job->group(alloc->task_group);
      return work_.stops_job || (group != nullptr && compose::has_service(*group, ending));
    });
  }

  NextStep stop() {
    const auto removed = jobs_to_remove();
    auto ending = paused_runs();
    ending.insert(ending.end(), removed.begin(), removed.end());
    for (const auto& job : ending)
      if (!job->stop && job->status != model::JobStatus::dead && event_.deregistered.size() < kJobsPerStep)
        event_.deregistered.push_back(deregistration(key(*job), false, s_));
    if (!event_.deregistered.empty()) return go_to(ProjectStage::stopping);
    if (services_run() || std::ranges::any_of(ending, [&](const model::JobPtr& job) {
          return !s_.view.pick_of(key(*job), may_still_run).empty();
        }))
      return {.awaits_allocs = true};
    for (const auto& job : removed) {
      if (event_.deregistered.size() == kJobsPerStep) return go_to(ProjectStage::stopping);
      event_.deregistered.push_back(deregistration(key(*job), true, s_));
    }
    return work_.volumes.empty() ? finish() : go_to(ProjectStage::deleting);
  }

  void request_deletion(const std::string& id) {
    ChangeHostVolume command;
    command.operation = HostVolumeOperation::remove;
    command.volume.ns = project_.ns;
    command.volume.id = id;
    auto prepared = prepare(std::move(command), s_);
    if (prepared.ok())
      event_.deletions[id] = std::move(std::get<Write>(*prepared).event).as<model::HostVolumesChanged>();
    else
      event_.volume_errors[id] = prepared.error().detail;
  }

  // A volume that cannot be deleted does not keep the others.
  NextStep delete_volumes() {
    bool waits = false;
    for (const auto& id : work_.volumes) {
      const auto record = s_.view.record(model::dynamic_host_volume_key(project_.ns, id));
      if (!record || operation_.volume_errors.contains(id)) continue;
      const auto volume = model::volume_or_failed<model::DynamicHostVolume>(*record);
      const auto node = s_.view.node(volume.node);
      if (std::ranges::count(operation_.deleting, id) == 0)
        request_deletion(id);
      else if (volume.state != model::DynamicHostVolumeState::deleting)
        event_.volume_errors[id] = volume.failure.empty() ? "its node has not deleted it" : volume.failure;
      else if (!node || node->away())
        event_.volume_errors[id] = "its node is down, and deletes it when it is back";
      else
        waits = true;
    }
    if (!event_.deletions.empty() || !event_.volume_errors.empty()) return go_to(ProjectStage::deleting);
    if (waits) return {.look_again = kDeletionsLookedAt};
    if (operation_.volume_errors.empty()) return finish();
    const auto& [id, why] = *operation_.volume_errors.begin();
    return go_to(ProjectStage::failed, "volume " + id + " was not deleted: " + why);
  }

  NextStep finish() {
    if (work_.purges_job && job_) event_.deregistered.push_back(deregistration(project_.job(), true, s_));
    for (const auto& one : project_.deferred)
      if (key(one.job) == project_.job())
        event_.evals.push_back(make_eval(one.job, model::trigger::kJobRegister, s_));
    // Also the removal of other services takes over the lock for a migration that is running.
    const bool migrates = !project_.deferred.empty() || (job_ && !model::migrations_of(*job_).empty());
    return go_to(migrates ? ProjectStage::migrating : ProjectStage::done);
  }

  NextStep await_migrations() {
    if (project_lock(s_.view, project_.job())) return {.awaits_allocs = true};
    if (!job_ || job_->stop) return go_to(ProjectStage::superseded);
    const auto migrations = model::migrations_of(*job_);
    auto open = migrations;
    bool retries = false;
    for (const auto& alloc : s_.view.allocs_of(project_.job())) {
      if (!migrations.contains(alloc->task_group) || !sched::is_current(*alloc, *job_)) continue;
      const bool awaits_replacement =
          alloc->client_status == model::ClientStatus::lost && alloc->next_allocation->empty();
      retries = retries || !alloc->terminal() || awaits_replacement;
      if (sched::has_completed(*alloc, *job_->group(alloc->task_group))) open.erase(alloc->task_group);
    }
    if (open.empty() && !retries) return go_to(ProjectStage::done);
    // The lock is free now, but an active deployment may still start a migration.
    if (retries || std::ranges::any_of(s_.view.deployments_of(project_.job()),
                                       [](const auto& deployment) { return deployment->active(); }))
      return {.awaits_allocs = true};
    return go_to(ProjectStage::failed, "the service " + *open.begin() + " has not completed");
  }

  const model::ProjectOperations& project_;
  const model::ProjectOperation& operation_;
  const model::ProjectWork& work_;
  Setting& s_;
  model::JobPtr job_;
  model::ProjectOperationAdvanced event_;
};

}  // namespace

NextStep next_in_operation(Turn& turn) {
  return OperationStep(*model::contents_of<model::ProjectOperations>(turn.record), turn.s).next();
}

}  // namespace core::server
