// SPDX-License-Identifier: MPL-2.0
// Plans that the leader has accepted: applies stops first, then placements and in-place updates, then the
// evaluations that they complete.
#include "store/state/apply/apply.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;

void stop(const model::PlanStop& wanted, Draft& draft) {
  const auto stored = draft.alloc(wanted.id);
  if (!stored) return;  // deleted by garbage collection meanwhile
  auto alloc = *stored;
  alloc.desired_status = wanted.desired_status;
  alloc.desired_description = wanted.description;
  if (wanted.client_status) alloc.client_status = *wanted.client_status;
  if (!wanted.followup_eval.empty()) alloc.followup_eval = wanted.followup_eval;
  if (wanted.prefetch) alloc.desired_transition.prefetch = true;
  if (wanted.rejoined) {
    alloc.next_allocation = {};
    alloc.followup_eval = {};
  }
  draft.put(std::move(alloc), stored, Extent::changing);
}

// One that has ended meanwhile keeps its state: its work is done.
void evict(const core::AllocId& id, const core::AllocId& by, Draft& draft) {
  const auto stored = draft.alloc(id);
  if (stored && !stored->terminal()) draft.put(model::preempted(*stored, by), stored, Extent::changing);
}

// An in-place update keeps the allocation's client status and history.
void keep_history(model::Allocation& alloc, const model::Allocation& stored) {
  alloc.client_status = stored.client_status;
  alloc.client_description = stored.client_description;
  alloc.task_states = stored.task_states;
  alloc.desired_transition = stored.desired_transition;
  alloc.next_allocation = stored.next_allocation;
  alloc.followup_eval = stored.followup_eval;
  if (alloc.deployment_id->empty()) alloc.deployment_id = stored.deployment_id;
  if (alloc.deployment_id == stored.deployment_id) alloc.health = stored.health;
  if (alloc.previous_allocation->empty()) alloc.previous_allocation = stored.previous_allocation;
  if (alloc.preempted_allocations.empty()) alloc.preempted_allocations = stored.preempted_allocations;
  if (!alloc.reschedule_tracker) alloc.reschedule_tracker = stored.reschedule_tracker;
}

void link_previous(const core::AllocId& previous, const core::AllocId& next, Draft& draft) {
  const auto stored = draft.alloc(previous);
  if (!stored || *stored->next_allocation == next) return;
  auto alloc = *stored;
  alloc.next_allocation = next;
  draft.put(std::move(alloc), stored, Extent::changing, false);  // the client does not need the link
}

void place(const model::PlacedAllocs& placed, const model::Placement& placement, const model::JobPtr& job,
           Draft& draft) {
  const auto stored = draft.alloc(placement.id);
  // An allocation that was told to stop is never resumed, because its client may have stopped it already.
  if (stored && stored->server_terminal()) return;
  auto alloc = placed.of(placement, job);
  if (stored) keep_history(alloc, *stored);
  const auto previous = *alloc.previous_allocation;
  const auto id = alloc.id;
  claim_sticky_volumes(alloc, draft);
  use_host_volumes(alloc, draft);
  draft.put(std::move(alloc), stored, Extent::whole);
  if (!previous.empty()) link_previous(previous, id, draft);
}

// Deployments that ended meanwhile do not change.
void apply_deployments(const model::Plan& plan, Draft& draft) {
  for (const auto& change : plan.deployment_changes) {
    const auto stored = draft.deployment(change.id);
    if (!stored || !stored->active()) continue;
    auto next = *stored;
    next.status = change.status;
    next.status_description = change.description;
    draft.put(std::move(next));
  }
  if (plan.deployment && !draft.deployment(plan.deployment->id)) draft.put(*plan.deployment);
}

void apply_plan(const model::Plan& plan, Draft& draft) {
  apply_deployments(plan, draft);
  for (const auto& wanted : plan.stops) stop(wanted, draft);
  if (plan.placements.empty()) return;
  // Plans that were made later count on the end of what is preempted here, whether its successor comes or
  // not.
  for (const auto& placement : plan.placements)
    for (const auto& id : placement.preempted) evict(id, placement.id, draft);
  // If the job was purged meanwhile, or had so many new versions that this one is no longer kept, its
  // placements are skipped. Its stops stand all the same: later plans count on their room.
  if (const auto job = draft.job(plan.job); job && !plan.is_for(*job)) return;
  std::map<std::uint64_t, model::JobPtr> versions;
  const model::PlacedAllocs placed(plan);
  for (const auto& placement : plan.placements) {
    const auto version = model::version_of(plan, placement);
    const auto [known, fresh] = versions.try_emplace(version);
    if (fresh) known->second = draft.version(plan.job, version);
    if (known->second && plan.is_for(*known->second)) place(placed, placement, known->second, draft);
  }
  draft.count_deployments();
}

Status check(const model::Plan& plan) {
  for (const auto& placement : plan.placements)
    if (placement.group >= plan.groups.size())
      return Error{Errc::rejected,
                   "placement " + placement.id.text + " names a group that its plan does not have"};
  return core::ok_status();
}

}  // namespace

Status apply(model::PlansApplied event, Draft& draft, Applied& applied) {
  for (const auto& plan : event.plans) TRY(check(plan));
  for (const auto& plan : event.plans) apply_plan(plan, draft);
  put_evals(std::move(event.evals), draft, applied);
  return core::ok_status();
}

}  // namespace store::state
