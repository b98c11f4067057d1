// SPDX-License-Identifier: MPL-2.0
// Changes of deployments that do not come from a scheduler's plan: made by a person, or by the leader when a
// deadline has passed. The proposer may have seen an older state, so the result is decided here.
#include "core/model/alloc/deployed.h"
#include "store/feature.h"
#include "store/state/apply/apply.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;
using model::DeploymentStatus;

const char* verb_of(DeploymentStatus wanted) {
  return wanted == DeploymentStatus::paused      ? "pause"
         : wanted == DeploymentStatus::running   ? "resume"
         : wanted == DeploymentStatus::cancelled ? "cancel"
                                                 : "fail";
}

core::Result<model::DeploymentPtr> active_one(const core::DeploymentId& id, const std::string& action,
                                              const Draft& draft) {
  const auto stored = draft.deployment(id);
  if (!stored) return Error{Errc::rejected, "deployment not found"};
  if (!stored->active()) return Error{Errc::rejected, "can't " + action + " terminal deployment"};
  return stored;
}

// Registers the newest stable version of the job again. Returns text for the end of the deployment's
// description.
std::string revert(const model::Deployment& deployment, std::size_t evals_coming, Draft& draft,
                   Applied& applied) {
  const auto current = draft.job(deployment.job_key());
  if (!current || current->stop || !model::is_of(deployment, *current)) return "";
  const auto good = draft.stable_version(deployment.job_key());
  const auto body = good ? draft.version(deployment.job_key(), *good) : nullptr;
  if (!body) return " - no stable job version to auto revert to";
  const auto number = std::to_string(*good);
  if (model::same_spec(*body, *current))
    return " - not rolling back to stable job version " + number + " as current job has same specification";
  auto next = *body;
  next.stop = false;
  next.submit_time = draft.time();
  draft.put_version(std::move(next), evals_coming, draft.inherited_submission(deployment.job_key(), *good));
  for (const auto* feature : features())
    if (draft.level() >= core::kLevel6 && feature->on_job_version != nullptr)
      feature->on_job_version(*draft.job(deployment.job_key()), draft);
  applied.reverted_to = *good;
  applied.job_modify_index = draft.index();
  return " - rolling back to job version " + number;
}

}  // namespace

Status apply(model::DeploymentStatusSet event, Draft& draft, Applied& applied) {
  TRY(const auto stored, active_one(event.deployment, verb_of(event.status), draft));
  auto next = *stored;
  next.status = event.status;
  next.status_description = event.status == DeploymentStatus::running ? model::running_description(next)
                                                                      : std::move(event.description);
  // A pause does not count for the progress deadline.
  if (stored->status == DeploymentStatus::paused && event.status == DeploymentStatus::running &&
      draft.level() >= core::kLevel3)
    for (auto& [name, group] : next.groups)
      if (auto& due = group.require_progress_by.at; due.set())
        due = std::max(due, draft.time() + group.progress_deadline);
  if (event.revert) next.status_description += revert(next, event.evals.size(), draft, applied);
  draft.put(std::move(next));
  if (applied.reverted_to) stamp(event.evals, applied.job_modify_index);
  put_evals(std::move(event.evals), draft, applied);
  return core::ok_status();
}

Status apply(model::DeploymentPromoted event, Draft& draft, Applied& applied) {
  TRY(const auto stored, active_one(event.deployment, "promote", draft));
  const auto find = [&](const core::AllocId& id) { return draft.alloc(id); };
  if (const auto faults = model::promotion_faults(*stored, event.groups, find); !faults.empty())
    return Error{Errc::rejected, model::multi_error(faults)};
  auto next = *stored;
  std::vector<core::AllocId> canaries;
  for (auto& [name, group] : next.groups) {
    if (group.progress_deadline > core::Duration::zero())
      group.require_progress_by.at = draft.time() + group.progress_deadline;
    const bool meant = event.groups.empty() ||
                       std::find(event.groups.begin(), event.groups.end(), name) != event.groups.end();
    if (!meant || !group.awaits_promotion()) continue;
    group.promoted = true;
    canaries.insert(canaries.end(), group.placed_canaries.begin(), group.placed_canaries.end());
  }
  if (next.status == DeploymentStatus::running) next.status_description = model::running_description(next);
  draft.put(std::move(next));
  for (const auto& id : canaries) {
    const auto canary = draft.alloc(id);
    if (!canary || !canary->is_canary()) continue;
    auto alloc = *canary;
    alloc.health.canary = false;
    draft.put(std::move(alloc), canary, Extent::changing);
  }
  put_evals(std::move(event.evals), draft, applied);
  return core::ok_status();
}

Status apply(model::AllocHealthSet event, Draft& draft, Applied& applied) {
  const auto stored = draft.deployment(event.deployment);
  if (!stored) return Error{Errc::rejected, "deployment not found"};
  if (!stored->active())
    return Error{Errc::rejected, "can't set health of allocations for a terminal deployment"};
  for (const auto* list : {&event.healthy, &event.unhealthy})
    for (const auto& id : *list)
      if (const auto alloc = draft.alloc(id); !alloc || *alloc->deployment_id != event.deployment)
        return Error{Errc::rejected, "unknown alloc " + core::quoted(id.text)};
  const auto set = [&](const std::vector<core::AllocId>& ids, bool healthy) {
    for (const auto& id : ids) {
      const auto before = draft.alloc(id);
      if (before->health.healthy == healthy) continue;
      auto alloc = *before;
      alloc.health.healthy = healthy;
      alloc.health.at = {draft.time()};
      draft.put(std::move(alloc), before, Extent::changing);
    }
  };
  set(event.healthy, true);
  set(event.unhealthy, false);
  put_evals(std::move(event.evals), draft, applied);
  return core::ok_status();
}

}  // namespace store::state
