// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/server/commands.h"

#include <algorithm>
#include <set>

#include "core/base/limits/compose_operations.h"
#include "core/features/compose/job_kind.h"
#include "core/features/compose/server/lock.h"

namespace core::server {
namespace {

// The jobs of `compose run` and of schedules have the project's name and a dot in front.
Status check_of_project(const model::JobKey& job, const model::JobKey& project) {
  if (job.ns == project.ns && job.id.text.starts_with(project.id.text + ".")) return ok_status();
  return invalid("job " + quoted(job.id.text) + " does not belong to project " + quoted(project.id.text));
}

Status check_operation(const BeginProjectOperation& command) {
  const auto& work = command.work;
  if (command.project.id.empty() || command.id.empty())
    return invalid("missing project name or procedure ID");
  if (command.verb == model::ProjectVerb::up ? work.stops_job : !command.deferred_jobs.empty())
    return invalid("`up` cannot stop the project's job, and `down` cannot defer a job");
  if (work.purges_job && !work.stops_job) return invalid("only a job that is stopped can be purged");
  for (const auto* ids : {&work.paused_schedules, &work.removed_jobs})
    for (const auto& id : *ids) TRY(check_of_project({command.project.ns, {id}}, command.project));
  for (const auto* jobs : {&command.jobs, &command.deferred_jobs}) {
    std::set<model::JobKey> seen;
    for (const auto& one : *jobs) {
      if (key(one.job) != command.project) TRY(check_of_project(key(one.job), command.project));
      if (!is_from_compose(one.job))
        return invalid("job " + quoted(one.job.id.text) + " was not made of a Compose file");
      if (!seen.insert(key(one.job)).second)
        return invalid("job " + quoted(one.job.id.text) + " is given twice");
    }
  }
  return ok_status();
}

Result<std::vector<model::JobRegistered>> registrations(std::vector<RegisterJob> jobs,
                                                        const model::JobKey& project, Setting& s,
                                                        Answer& answer) {
  std::vector<model::JobRegistered> out;
  for (auto& one : jobs) {
    const bool own = key(one.job) == project;
    TRY(auto prepared, prepare(std::move(one), s));
    auto& write = std::get<Write>(prepared);
    if (own) answer = std::move(write.answer);
    out.push_back(std::move(write.event).as<model::JobRegistered>());
  }
  return out;
}

// An update runs alone, so it waits for any migration. Removing services waits only if it would kill one.
bool yields_to(const model::ProjectLock& lock, const model::ProjectOperationBegun& event,
               const model::StateView& view) {
  if (lock.exclusive || event.yields_to_migration) return true;
  return std::ranges::any_of(event.registered, [&](const model::JobRegistered& one) {
    return key(one.job) == event.project && disturbs_migration(lock, *view.job(event.project), one.job);
  });
}

std::vector<model::RecordKey> old_operations(const Setting& s) {
  std::vector<model::RecordKey> out;
  s.view.each<model::ProjectOperations>([&](const model::ProjectOperations& project) {
    if (project.active() == nullptr &&
        (project.operations.empty() ||
         s.now - project.operations.front().changed.at > limits::kOperationsKeptFor))
      out.push_back(model::ProjectOperations::kPlace.key(model::operations_name(project.job())));
  });
  return out;
}

}  // namespace

model::JobDeregistered deregistration(const model::JobKey& job, bool purge, Setting& s) {
  auto prepared = prepare(DeregisterJob{.job = job, .purge = purge}, s);
  ASSERT(prepared.ok());
  return std::move(std::get<Write>(*prepared).event).as<model::JobDeregistered>();
}

Result<Prepared> prepare(BeginProjectOperation&& command, Setting& s) {
  TRY(check_operation(command));
  const auto& project = command.project;
  const auto& work = command.work;
  const auto is_own = [&](const RegisterJob& one) { return key(one.job) == project; };
  model::ProjectOperationBegun event{
      .project = project,
      .job_modify_index = command.job_modify_index,
      .operation = {.id = command.id,
                    .verb = command.verb,
                    .by = command.by,
                    .exclusive = !work.volumes.empty() || work.purges_job || !command.deferred_jobs.empty(),
                    .work = work,
                    .intent = command.intent},
      .yields_to_migration =
          command.verb == model::ProjectVerb::up &&
          (std::ranges::any_of(command.jobs, is_own) || std::ranges::any_of(command.deferred_jobs, is_own)),
      .forgotten = old_operations(s)};
  Answer answer;
  TRY(event.registered, registrations(std::move(command.jobs), project, s, answer));
  TRY(event.deferred, registrations(std::move(command.deferred_jobs), project, s, answer));
  if (const auto lock = project_lock(s.view, project); lock && yields_to(*lock, event, s.view))
    return Error{Errc::in_use, locked_text(*lock)};
  for (auto& one : event.deferred) {
    one.enforce_index = false;  // the lock keeps others from changing the job
    one.evals.clear();
    if (key(one.job) == project) answer.eval_id = {};
  }
  for (const auto& id : work.removed_jobs)
    if (const model::JobKey job{project.ns, {id}}; s.view.job(job))
      event.stopped.push_back(deregistration(job, false, s));
  if (work.stops_job) event.stopped.push_back(deregistration(project, false, s));
  for (auto& variable : command.variables) {
    TRY(auto prepared, prepare(std::move(variable), s));
    auto* set = std::get<Write>(prepared).event.get_if<model::VariableSet>();
    if (set == nullptr) return invalid("an operation cannot lock a variable");
    event.variables.push_back(std::move(*set));
  }
  return Prepared(Write{std::move(event), std::move(answer)});
}

Result<Prepared> prepare(const CancelProjectOperation& command, Setting&) {
  return Prepared(
      Write{model::ProjectOperationAdvanced{
                .project = command.project, .operation = command.id, .stage = model::ProjectStage::cancelled},
            Answer{}});
}

}  // namespace core::server
