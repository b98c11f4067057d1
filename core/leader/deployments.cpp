// SPDX-License-Identifier: MPL-2.0
#include "core/leader/deployments.h"

#include <algorithm>
#include <utility>

#include "core/model/deployed.h"
#include "core/sched/reschedule.h"

namespace core::leader {
namespace {

using model::AllocPtr;
using model::DeployedGroup;

// The least time between two steps of one deployment. Allocations that become healthy within it share an
// evaluation, and a step whose proposal was lost is repeated after it.
constexpr Duration kApart = 1s;

bool is_satisfied(const DeployedGroup& group, const model::FindAlloc& alloc) {
  if (group.awaits_promotion()) return model::healthy_canaries(group, alloc) >= group.desired_canaries;
  return group.healthy_allocs >= group.desired_total;
}

// Whether an evaluation of the job has seen the state at index `health`, when the last allocation became
// healthy, or is about to see it.
bool is_seen(Index health, const model::Deployment& deployment, const model::StateView& view) {
  const auto evals = view.evals_of(deployment.job_key());
  return std::any_of(evals.begin(), evals.end(), [&](const model::EvalPtr& eval) {
    if (eval->status == model::EvalStatus::complete) return eval->snapshot_index >= health;
    const bool waits = eval->wait > Duration::zero() || eval->wait_until.at.set();
    return eval->status == model::EvalStatus::pending && !waits && eval->create_index >= health;
  });
}

}  // namespace

struct Deployments::Look {
  const model::StateView& view;
  Instant now;
  WallTime wall;
};

void Deployments::rebuild(const model::StateView& view) {
  *this = Deployments();
  view.each_deployment([&](const model::DeploymentPtr& deployment) {
    if (deployment->active()) dirty_.insert(deployment->id);
  });
}

void Deployments::on_change(const model::Change& change) {
  if (const auto* alloc = change.fact.get_if<model::AllocChanged>()) {
    const auto& changed = *alloc->alloc;
    const bool news =
        changed.health.modify_index == change.index || changed.client_status == model::ClientStatus::failed;
    if (news && !changed.deployment_id->empty()) dirty_.insert(*changed.deployment_id);
  } else if (const auto* deployment = change.fact.get_if<model::DeploymentChanged>()) {
    dirty_.insert(deployment->deployment->id);
  }
}

Deployments::Step Deployments::advance(const model::StateView& view, Instant now, WallTime wall) {
  for (auto& id : deadlines_.take_due(now)) dirty_.insert(std::move(id));
  Step step;
  const Look at{view, now, wall};
  for (const auto& id : std::exchange(dirty_, {})) {
    deadlines_.erase(id);
    const auto deployment = view.deployment(id);
    if (deployment && deployment->active())
      look_at(*deployment, at, step);
    else
      asked_.erase(id);
  }
  return step;
}

// False if the last step was requested less than kApart ago. The deployment is then checked again after that
// time.
bool Deployments::ask(const DeploymentId& id, Instant now) {
  const auto [last, first] = asked_.try_emplace(id, now);
  if (!first && now - last->second < kApart) {
    deadlines_.set(id, last->second + kApart);
    return false;
  }
  last->second = now;
  deadlines_.set(id, now + kApart);
  return true;
}

void Deployments::look_at(const model::Deployment& deployment, const Look& at, Step& step) {
  const auto& id = deployment.id;
  const auto find = [&](const AllocId& alloc) { return at.view.alloc(alloc); };
  const bool paused = deployment.status == model::DeploymentStatus::paused;

  Index health;
  std::map<AllocId, model::DesiredTransition> again;
  std::set<std::string> joined;  // groups of system jobs with allocations that are not healthy yet
  for (const auto& alloc : at.view.allocs_of(deployment.job_key())) {
    if (*alloc->deployment_id != id) continue;
    if (alloc->is_healthy()) health = std::max(health, alloc->health.modify_index);
    if (alloc->job && alloc->job->everywhere() && !alloc->terminal() && !alloc->is_healthy())
      joined.insert(alloc->task_group);
    const bool failed = alloc->client_status == model::ClientStatus::failed;
    if (!failed && !alloc->is_unhealthy()) continue;
    if (alloc->server_terminal() || !alloc->next_allocation.empty()) continue;
    const auto group = deployment.groups.find(alloc->task_group);
    if (group == deployment.groups.end()) continue;
    const bool may_retry = sched::next_reschedule(*alloc).has_value();
    const bool hopeless = group->second.progress_deadline == Duration::zero() || (failed && !may_retry);
    // An allocation that fails after it was healthy stays healthy: it is only rescheduled.
    if (alloc->is_unhealthy() && hopeless) {
      if (ask(id, at.now))
        step.fail.push_back({id, model::deployment::kUnhealthy, group->second.auto_revert});
      return;
    }
    if (may_retry && !alloc->desired_transition.reschedule.value_or(false))
      again[alloc->id].reschedule = true;
  }

  std::optional<WallTime> deadline;
  Duration longest{};  // of the groups' progress deadlines
  bool revert = false, all_promote = true, any_canary = false;
  for (const auto& [name, group] : deployment.groups) {
    if (group.awaits_promotion()) {
      any_canary = true;
      all_promote = all_promote && group.auto_promote && is_satisfied(group, find);
    }
    // Nodes that joined after the deployment began are not part of its total.
    const bool satisfied = is_satisfied(group, find) && !joined.contains(name);
    if (satisfied || !group.require_progress_by.at.set()) continue;
    deadline = std::min(deadline.value_or(group.require_progress_by.at), group.require_progress_by.at);
    longest = std::max(longest, group.progress_deadline);
    revert = revert || group.auto_revert;
  }
  if (deadline && !paused && *deadline <= at.wall) {
    if (ask(id, at.now)) step.fail.push_back({id, model::deployment::kTooSlow, revert});
    return;
  }
  if (any_canary && all_promote && !paused) {
    if (ask(id, at.now)) step.promote.push_back(id);
  } else if (!again.empty()) {
    if (ask(id, at.now)) step.reschedule.emplace(id, std::move(again));
  } else if (health > Index{} && !is_seen(health, deployment, at.view)) {
    if (ask(id, at.now)) step.evaluate.push_back(id);
  }
  if (!deadline || paused) return;
  // A deadline is further away only if the wall clock was set back. It may be corrected at any time, which no
  // timer would notice.
  const auto due = at.now + std::min(*deadline - at.wall, std::max(longest, kApart));
  const auto sooner = deadlines_.find(id);
  if (!sooner || due < *sooner) deadlines_.set(id, due);
}

}  // namespace core::leader
