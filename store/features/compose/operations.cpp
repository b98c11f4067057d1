// SPDX-License-Identifier: MPL-2.0
// The operations of projects. The order of the log decides which of two commands gets the lock.
#include <algorithm>

#include "core/features/compose/model/migrations.h"
#include "core/model/stored_record.h"
#include "store/features/compose/apply.h"
#include "store/state/apply/attachments.h"

namespace store::state {
namespace {

using model::ProjectOperations;
using model::ProjectStage;

ProjectOperations operations_of(const model::JobKey& project, const Draft& draft) {
  if (const auto record = draft.record(ProjectOperations::kPlace.key(model::operations_name(project))))
    if (auto stored = model::decode_record<ProjectOperations>(*record); stored.ok())
      return std::move(*stored);
  return {.ns = project.ns, .project = project.id.text};
}

Index version_index(const model::JobKey& job, const Draft& draft) {
  const auto stored = draft.job(job);
  return stored ? stored->job_modify_index : Index{};
}

bool has_running_migration(const model::JobKey& project, const Draft& draft) {
  const auto job = draft.job(project);
  return job && !model::running_migrations(*job, draft.allocs_of(project)).empty();
}

// Finds all that would refuse one of the registrations, so that either all are applied or none.
Status check_registrations(const std::vector<model::JobRegistered>& all, const Draft& draft) {
  for (const auto& one : all) {
    if (one.enforce_index && one.job_modify_index != version_index(key(one.job), draft))
      return core::Error{core::Errc::in_use,
                         "job " + core::quoted(one.job.id.text) + " has changed meanwhile"};
    if (const auto stored = draft.job(key(one.job))) TRY(model::check_update(*stored, one.job));
    TRY(check_attached(one.job, one.attachments, draft));
  }
  return core::ok_status();
}

// `applied` gets the indexes of the project's own job. REQUIRES: check_registrations().
void register_all(std::vector<model::JobRegistered> all, const model::JobKey& project, Draft& draft,
                  Applied& applied) {
  for (auto& one : all) {
    Applied unanswered;
    auto& indexes = key(one.job) == project ? applied : unanswered;
    const auto registered = apply(std::move(one), draft, indexes);
    ASSERT(registered.ok());
  }
}

void deregister_all(std::vector<model::JobDeregistered> all, Draft& draft) {
  for (auto& one : all) {
    Applied unanswered;
    const auto deregistered = apply(std::move(one), draft, unanswered);
    ASSERT(deregistered.ok());
  }
}

Status check_may_begin(const model::ProjectOperationBegun& event, const ProjectOperations& project,
                       const Draft& draft) {
  if (const auto* holder = project.active();
      holder != nullptr && (holder->excludes_others() ||
                            (event.yields_to_migration && has_running_migration(event.project, draft))))
    return core::Error{core::Errc::in_use, "another command has locked the project meanwhile"};
  if (event.job_modify_index != version_index(event.project, draft))
    return core::Error{core::Errc::in_use, "the project has changed meanwhile"};
  // A run uses its schedule's attachments, which a new version of that may drop after check_registrations().
  for (const auto* all : {&event.registered, &event.deferred})
    for (const auto& one : *all)
      if (!one.job.parent_id.empty())
        return core::invalid("job " + core::quoted(one.job.id.text) + " is a run of another job");
  return check_registrations(event.registered, draft);
}

ProjectStage first_stage(const model::ProjectOperationBegun& event, const Draft& draft) {
  if (!event.operation.work.empty() || !event.deferred.empty()) return ProjectStage::stopping;
  const auto stored = draft.job(event.project);
  const auto* job = stored.get();
  for (const auto& one : event.registered)
    if (key(one.job) == event.project) job = &one.job;
  return job == nullptr || model::migrations_of(*job).empty() ? ProjectStage::done : ProjectStage::migrating;
}

void forget_ended(const std::vector<model::RecordKey>& keys, Draft& draft) {
  for (const auto& one : keys) {
    const auto record = draft.record(one);
    if (!record) continue;
    if (const auto old = model::decode_record<ProjectOperations>(*record);
        old.ok() && old->active() == nullptr)
      draft.remove(record);
  }
}

bool may_advance(const model::ProjectOperationAdvanced& event, const model::ProjectOperation& operation,
                 const Draft& draft) {
  if (event.operation != operation.id || event.stage < operation.stage) return false;
  if (event.stage == ProjectStage::cancelled || event.stage == ProjectStage::failed) return true;
  if (event.stage == operation.stage && !operation.has_work()) return false;
  // Data must not be deleted under a version that the operation does not know.
  return !operation.excludes_others() || version_index(event.project, draft) <= operation.index;
}

void request_deletions(model::ProjectOperationAdvanced& event, model::ProjectOperation& operation,
                       Draft& draft) {
  operation.volume_errors.merge(event.volume_errors);
  for (auto& [id, deletion] : event.deletions) {
    Applied unanswered;
    const auto requested = apply(std::move(deletion), draft, unanswered);
    if (requested.ok())
      operation.deleting.push_back(id);
    else if (requested.error().code != core::Errc::conflict)  // the leader repeats that with the new record
      operation.volume_errors[id] = requested.error().detail;
  }
}

}  // namespace

// The record is written before the jobs, so that guard_migrations() finds it.
Status apply(model::ProjectOperationBegun event, Draft& draft, Applied& applied) {
  auto project = operations_of(event.project, draft);
  TRY(check_may_begin(event, project, draft));
  forget_ended(event.forgotten, draft);
  auto& operation = event.operation;
  operation.stage = first_stage(event, draft);
  operation.finished = !operation.has_work();
  operation.index = draft.index();
  for (const auto& one : event.registered)
    if (key(one.job) == event.project && !one.evals.empty()) operation.evaluation = one.evals.front().id;
  project.begin(std::move(operation), draft.time());
  project.deferred = std::move(event.deferred);
  draft.put(model::to_record(project));
  register_all(std::move(event.registered), event.project, draft, applied);
  deregister_all(std::move(event.stopped), draft);
  // A variable that somebody has locked keeps its items. The project runs without them.
  for (auto& variable : event.variables) {
    Applied unanswered;
    static_cast<void>(apply(std::move(variable), draft, unanswered));
  }
  return core::ok_status();
}

Status apply(model::ProjectOperationAdvanced event, Draft& draft, Applied& applied) {
  auto project = operations_of(event.project, draft);
  if (project.active() == nullptr || !may_advance(event, *project.active(), draft))
    return core::Error{core::Errc::conflict, "the procedure has changed meanwhile"};
  auto& operation = project.operations.front();
  deregister_all(std::move(event.deregistered), draft);
  request_deletions(event, operation, draft);
  std::vector<model::JobRegistered> deferred;
  if (event.stage == ProjectStage::migrating) deferred = std::exchange(project.deferred, {});
  if (const auto fits = check_registrations(deferred, draft); !fits.ok()) {
    deferred.clear();
    event.stage = ProjectStage::failed;
    event.error = fits.error().detail;
  }
  operation.finished |= event.stage == ProjectStage::migrating || event.stage == ProjectStage::done;
  for (auto& one : deferred) {
    one.job.submit_time = draft.time();
    if (key(one.job) != event.project || event.evals.empty()) continue;
    one.evals = event.evals;
    operation.evaluation = one.evals.front().id;
    operation.index = draft.index();
  }
  project.advance(event.stage, std::move(event.error), draft.time());
  draft.put(model::to_record(project));
  register_all(std::move(deferred), event.project, draft, applied);
  return core::ok_status();
}

void guard_migrations(const model::Job& job, Draft& draft) {
  if (model::migrations_of(job).empty() || draft.level() < core::kLevel6) return;
  auto project = operations_of(key(job), draft);
  if (const auto* holder = project.active();
      holder != nullptr &&
      (holder->index == draft.index() || holder->has_work() || has_running_migration(key(job), draft)))
    return;
  project.begin({.id = "up-" + to_string(draft.index()) + "-" + job.id.text,
                 .stage = ProjectStage::migrating,
                 .index = draft.index()},
                draft.time());
  draft.put(model::to_record(project));
}

}  // namespace store::state
