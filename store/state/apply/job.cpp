// SPDX-License-Identifier: MPL-2.0
// Registers, stops and purges jobs. A new version is created only if the specification changed. The
// proposer's checks are repeated here, because other entries may have come first.
#include "core/base/limits.h"
#include "core/model/job/derived/preserved.h"
#include "store/feature.h"
#include "store/state/apply/apply.h"
#include "store/state/apply/attachments.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;

Status check_enforced_index(const model::JobRegistered& event, const model::JobPtr& stored) {
  if (!event.enforce_index) return core::ok_status();
  const auto wanted = event.job_modify_index;
  const auto refuse = [&](const std::string& why) {
    return Error{Errc::rejected, "Enforcing job modify index " + to_string(wanted) + ": " + why};
  };
  if (wanted == Index{}) {
    if (stored) return refuse("job already exists");
  } else if (!stored) {
    return refuse("job does not exist");
  } else if (stored->job_modify_index != wanted) {
    return refuse("job exists with conflicting job modify index: " + to_string(stored->job_modify_index));
  }
  return core::ok_status();
}

void put_stopped(const model::Job& stored, Draft& draft, std::size_t evals_coming) {
  if (stored.stop) return;
  auto job = stored;
  job.stop = true;
  draft.put_version(std::move(job), evals_coming,
                    draft.inherited_submission(model::key(stored), stored.version));
}

}  // namespace

void stamp(std::vector<model::Evaluation>& evals, Index job_modify_index) {
  for (auto& eval : evals) eval.job_modify_index = job_modify_index;
}

Status apply(model::JobRegistered&& event, Draft& draft, Applied& applied) {
  auto& job = event.job;
  if (job.id.empty()) return Error{Errc::rejected, "missing job ID for registration"};
  const auto stored = draft.job(model::key(job));
  TRY(check_enforced_index(event, stored));
  if (stored) TRY(model::check_update(*stored, job));
  TRY(check_attached(job, event.attachments, draft));

  ensure_namespace(job.ns, draft);
  job.consul_token.clear();
  job.vault_token.clear();
  if (!job.submit_time.set()) job.submit_time = draft.time();
  if (stored && event.preserve_counts) model::preserve_counts(job, *stored);
  if (stored && event.preserve_resources) model::preserve_resources(job, *stored);
  const auto key = model::key(job);
  const bool changed = !stored || stored->stop != job.stop || !model::same_spec(*stored, job);
  applied.job_modify_index = changed ? draft.index() : stored->job_modify_index;
  if (changed) put_attached(job, std::move(event.attachments), draft);
  if (changed)
    draft.put_version(std::move(job), event.evals.size(), event.submission,
                      event.versions_kept == 0 ? core::limits::kJobVersionsKept : event.versions_kept);
  for (const auto* feature : features())
    if (changed && feature->on_job_version != nullptr) feature->on_job_version(*draft.job(key), draft);
  if (changed && event.stable) draft.set_stable(key, draft.job(key)->version, true);
  if (event.scaling) note_scaling(key, std::move(*event.scaling), draft);
  stamp(event.evals, applied.job_modify_index);
  put_evals(std::move(event.evals), draft, applied);
  return core::ok_status();
}

void note_scaling(const model::JobKey& job, model::GroupScaling scaling, Draft& draft) {
  scaling.event.time = draft.time();
  scaling.event.create_index = draft.index();
  const auto key = model::scaling_record(job.ns, job.id.text);
  draft.put(model::with_event(key, draft.record(key), std::move(scaling)));
}

Status apply(model::JobScalingNoted event, Draft& draft, Applied& applied) {
  const auto job = draft.job(event.job);
  if (!job) return Error{Errc::not_found, "job not found"};
  applied.job_modify_index = job->job_modify_index;
  const auto* const group = job->group(event.scaling.group);
  if (group == nullptr)
    return Error{Errc::invalid, "task group " + core::quoted(event.scaling.group) +
                                    " specified for scaling does not exist in job"};
  event.scaling.event.previous_count = group->count.value_or(0);
  note_scaling(event.job, std::move(event.scaling), draft);
  return core::ok_status();
}

Status apply(model::JobDeregistered event, Draft& draft, Applied& applied) {
  // An unknown job is not an error: the evaluation stops allocations that may be left of it.
  const auto stored = draft.job(event.job);
  set_transitions(event.allocs, draft);
  if (stored && event.purge) {
    draft.remove(stored);
    remove_volume_claims({event.job}, draft);
  } else if (stored) {
    put_stopped(*stored, draft, event.evals.size());
  }
  applied.job_modify_index = draft.index();
  stamp(event.evals, draft.index());
  put_evals(std::move(event.evals), draft, applied);
  return core::ok_status();
}

}  // namespace store::state
