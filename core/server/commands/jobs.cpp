// SPDX-License-Identifier: MPL-2.0
#include "core/base/limits.h"
#include "core/model/alloc/job_eval.h"
#include "core/model/job/after.h"
#include "core/model/job/derived/preserved.h"
#include "core/model/job/derived/spelling.h"
#include "core/model/settings/name_space.h"
#include "core/model/settings/node_pool.h"
#include "core/model/settings/scheduler_config.h"
#include "core/model/stored_record.h"
#include "core/model/validation/repeated_text.h"
#include "core/model/volume/instance_volumes.h"
#include "core/sched/rank/pools.h"
#include "core/sched/rebalance.h"
#include "core/sched/rules/rule_faults.h"
#include "core/server/commands/commands.h"
#include "core/server/feature_table.h"
#include "core/server/proposals.h"

namespace core::server {
namespace {

Status check_job(const model::Job& job) {
  const auto errors = sched::job_faults(job);
  if (errors.empty()) return Unit{};
  return Error{Errc::rejected, model::multi_error(errors)};
}

Status check_eval_priority(std::int64_t priority) {
  if (priority == 0 || (priority >= limits::kPriorityMin && priority <= limits::kPriorityMax)) return Unit{};
  return Error{Errc::invalid, "Eval priority must be between 1 and 100 inclusively"};
}

// Checks the job against its namespace and its pool. A job that names no pool gets that of its namespace.
Status settle_place(model::Job& job, const model::StateView& view) {
  std::optional<model::Namespace> ns;
  model::NamespacePools pools;
  if (const auto record = view.record({model::RecordKind::name_space, job.ns})) {
    TRY(ns, model::decode_record<model::Namespace>(*record));
    if (auto stored = model::pools_of(*ns); stored.ok()) pools = std::move(*stored);
  }
  TRY(model::check_place(job, ns));
  if (job.node_pool.empty()) job.node_pool = pools.default_pool;
  if (!sched::may_use_pool(pools, job.node_pool))
    return Error{Errc::rejected, "used node pool " + quoted(job.node_pool) + " is not allowed in namespace " +
                                     quoted(job.ns)};
  const auto pool = view.record({model::RecordKind::node_pool, job.node_pool});
  if (pool) TRY(model::decode_record<model::NodePool>(*pool));
  return model::check_pool(job, pool);
}

// A job of which others may wait, also if its registration is still in flight.
model::JobPtr find_job(const model::JobKey& job, const Setting& s) {
  auto found = s.view.job(job);
  if (s.proposals != nullptr)
    s.proposals->each_job([&](const model::JobPtr& coming) {
      if (model::key(*coming) == job) found = coming;
    });
  return found;
}

// Checks the job with the counts and resources that it will take from the present version.
Status check_size(const model::JobRegistered& event, const Setting& s) {
  const auto& job = event.job;
  if (!event.preserve_counts && !event.preserve_resources)
    return model::check_repeated_text(job, s.view.job(model::key(job)).get());
  const auto present = find_job(model::key(job), s);
  auto merged = job;
  if (present && event.preserve_counts) model::preserve_counts(merged, *present);
  if (present && event.preserve_resources) model::preserve_resources(merged, *present);
  return model::check_repeated_text(merged, present.get());
}

std::vector<std::string> unused_limits(const model::Job& job) {
  std::vector<std::string> out;
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      if (task.resources && task.resources->memory_max_mb != 0)
        out.push_back("Memory oversubscription is not enabled; Task " + quoted(group.name + "." + task.name) +
                      " memory_max value will be ignored. Update the Scheduler Configuration to allow "
                      "oversubscription.");
  return out;
}

// Drops the text of a job if it is too long. The job is registered without it.
void limit_submission(std::optional<model::JobSubmission>& submission, std::size_t most,
                      std::vector<std::string>& warnings) {
  if (!submission || submission->size() <= most) return;
  warnings.push_back("job source size of " + std::to_string(submission->size()) +
                     " bytes exceeds maximum of " + std::to_string(most) + " bytes and will be discarded");
  submission.reset();
}

}  // namespace

model::Evaluation make_eval(const model::Job& job, std::string_view triggered_by, Setting& s) {
  return model::new_eval(job, EvalId{s.eval_ids.draw(s.rng)}, triggered_by, s.now);
}

Status registration_allowed(bool by_management, const Setting& s) {
  if (!s.rejects_jobs || by_management) return Unit{};
  return Error{Errc::denied,
               "Job registration, dispatch, and scale are disabled by the scheduler configuration"};
}

Result<Prepared> prepare(RegisterJob&& command, Setting& s) {
  TRY(registration_allowed(command.by_management, s));
  TRY(check_eval_priority(command.eval_priority));
  model::JobRegistered event{.job = std::move(command.job),
                             .evals = {},
                             .enforce_index = command.enforce_index,
                             .job_modify_index = command.job_modify_index,
                             .preserve_counts = command.preserve_counts,
                             .preserve_resources = command.preserve_resources,
                             .submission = std::move(command.submission),
                             .scaling = std::move(command.scaling),
                             .versions_kept = s.versions_kept,
                             .stable = command.stable,
                             .attachments = std::move(command.attachments)};
  auto& job = event.job;
  model::canonicalize(job, s.region);
  if (!command.reverts && !event.scaling) model::resolve_plain_volume_names(job, s.view);
  if (!command.reverts) TRY(check_size(event, s));
  TRY(check_job(job));
  const auto stored = s.view.job(model::key(job));
  if (stored) TRY(model::check_update(*stored, job));
  if (stored) job.parent_id = stored->parent_id;  // a child that is registered again stays one
  if (stored) model::keep_spelling(job, *stored);
  TRY(settle_place(job, s.view));
  TRY(check_hooks(&Feature::server, &FeatureTable::check_job, event, s.view));
  TRY(model::check_order(job, [&](const model::JobKey& other) { return find_job(other, s); }));
  job.consul_token.clear();
  job.vault_token.clear();
  if (command.stopped && stored)
    return Error{Errc::conflict,
                 "job " + quoted(job.id.text) +
                     " already exists: only a new job can be registered in the stopped state"};
  job.stop = command.stopped;
  job.status = job.stop ? model::JobStatus::dead : model::JobStatus::pending;
  job.submit_time = s.now;
  Answer answer;
  if (!model::scheduling_of(s.view, job.node_pool).memory_oversubscription.value_or(s.memory_max))
    answer.warnings = unused_limits(job);
  TRY(check_hooks(&Feature::server, &FeatureTable::complete_job, job, !command.reverts && !event.scaling,
                  s.view, answer));
  call_hooks(&Feature::server, &FeatureTable::warn_of_job, job, s, answer);
  for (const auto& fault : sched::affinity_faults(job))
    answer.warnings.push_back("An affinity has no effect: " + fault);
  limit_submission(event.submission, s.submission_bytes_max, answer.warnings);
  if (!job.starts_others() && !job.stop) {
    event.evals.push_back(
        make_eval(job, event.scaling ? model::trigger::kScaling : model::trigger::kJobRegister, s));
    if (command.eval_priority != 0) event.evals.back().priority = command.eval_priority;
    answer.eval_id = event.evals.back().id;
    if (event.scaling) event.scaling->event.eval_id = answer.eval_id.text;
  }
  return Prepared(Write{std::move(event), std::move(answer)});
}

Result<Prepared> prepare(const DeregisterJob& command, Setting& s) {
  if (command.job.id.empty()) return Error{Errc::rejected, "missing job ID for deregistering"};
  TRY(check_eval_priority(command.eval_priority));
  model::JobDeregistered event{.job = command.job, .purge = command.purge, .evals = {}};
  // An unknown job may have left allocations behind: the evaluation stops them.
  model::Job gone;
  gone.ns = command.job.ns;
  gone.id = command.job.id;
  const auto stored = s.view.job(command.job);
  if (command.no_shutdown_delay)
    for (const auto& alloc : s.view.pick_of(command.job, model::is_live))
      event.allocs[alloc->id].no_shutdown_delay = true;
  Answer answer;
  if (!stored || !stored->starts_others()) {
    event.evals.push_back(make_eval(stored ? *stored : gone, model::trigger::kJobDeregister, s));
    if (command.eval_priority != 0) event.evals.back().priority = command.eval_priority;
    answer.eval_id = event.evals.back().id;
  }
  return Prepared(Write{std::move(event), std::move(answer)});
}

Result<Prepared> prepare(const EvaluateJob& command, Setting& s) {
  const auto job = s.view.job(command.job);
  if (!job) return Error{Errc::rejected, "job not found"};
  if (job->periodic)
    return Error{
        Errc::rejected,
        "can't evaluate periodic job: only its launches run; start one with \"nomad job periodic force\""};
  if (job->starts_others())
    return Error{Errc::rejected,
                 "can't evaluate parameterized job: only its dispatched jobs run; start one with \"nomad job "
                 "dispatch\""};
  model::AllocTransitionsSet event;
  const auto has_failed = [](const model::AllocBrief& alloc) {
    return alloc.client_status == model::ClientStatus::failed;
  };
  if (command.force_reschedule)
    for (const auto& alloc : s.view.pick_of(command.job, has_failed))
      if (!alloc->server_terminal() && alloc->next_allocation->empty())
        event.allocs[alloc->id].force_reschedule = true;
  event.evals.push_back(make_eval(*job, model::trigger::kJobRegister, s));
  Answer answer;
  answer.eval_id = event.evals.back().id;
  answer.job_modify_index = job->job_modify_index;
  if (event.allocs.empty())
    return Prepared(Write{model::EvalsUpdated{std::move(event.evals)}, std::move(answer)});
  return Prepared(Write{std::move(event), std::move(answer)});
}

Result<Prepared> prepare(DeleteEvals&& command, Setting& s) {
  if (!model::scheduler_config(s.view, {}).pause_eval_broker)
    return Error{Errc::invalid, "eval broker is enabled; eval broker must be paused to delete evals"};
  if (command.evals.size() > limits::kReapIdsMax)
    return Error{Errc::invalid, "request includes " + std::to_string(command.evals.size()) +
                                    " evaluation IDs, must be " + std::to_string(limits::kReapIdsMax) +
                                    " or fewer"};
  for (const auto& id : command.evals)
    if (!s.view.eval(id)) return Error{Errc::not_found, "eval not found: " + id.text};
  return Prepared(Write{model::Reaped{.collected_by = "eval-delete",
                                      .evals = std::move(command.evals),
                                      .allocs = {},
                                      .jobs = {},
                                      .unfinished = true},
                        Answer{}});
}

Result<Prepared> prepare(const StopAlloc& command, Setting& s) {
  const auto alloc = s.view.alloc(command.alloc);
  if (!alloc) return Error{Errc::not_found, "allocation not found"};
  model::AllocTransitionsSet event;
  auto& wish = event.allocs[alloc->id];
  // Allocations of system jobs and canaries have no other place to go to: they are stopped and placed again.
  const bool elsewhere =
      command.reschedule && !alloc->job->everywhere(alloc->task_group) && !alloc->health.canary;
  (elsewhere ? wish.force_reschedule : wish.migrate) = true;
  if (elsewhere) wish.reschedule = true;  // what clients of the API look at
  if (command.no_shutdown_delay) wish.no_shutdown_delay = true;
  event.evals.push_back(make_eval(*alloc->job, model::trigger::kAllocStop, s));
  Answer answer;
  answer.eval_id = event.evals.back().id;
  return Prepared(Write{std::move(event), std::move(answer)});
}

Result<Prepared> prepare(const MoveAllocs& command, Setting& s) {
  model::AllocTransitionsSet event;
  std::map<model::JobKey, model::JobPtr> jobs;
  for (const auto& id : command.allocs) {
    const auto alloc = s.view.alloc(id);
    if (!alloc) return Error{Errc::not_found, "allocation " + id.text + " not found"};
    if (alloc->terminal()) continue;
    auto& transition = event.allocs[id];
    transition.elsewhere = true;
    // Replicas run side by side anyway, so one more does no harm, and no request fails.
    const bool surges = sched::is_crowded_replica(s.view, *alloc);
    (surges ? transition.surge : transition.migrate) = true;
    jobs.emplace(alloc->job_key(), alloc->job);
  }
  for (const auto& [key, job] : jobs) event.evals.push_back(make_eval(*job, model::trigger::kAllocStop, s));
  Answer answer;
  for (const auto& eval : event.evals) answer.eval_ids.push_back(eval.id);
  if (event.allocs.empty()) return Prepared(std::move(answer));
  return Prepared(Write{std::move(event), std::move(answer)});
}

}  // namespace core::server
