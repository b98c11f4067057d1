// SPDX-License-Identifier: MPL-2.0
#include "core/leader/deployments.h"

#include <algorithm>
#include <utility>

#include "core/model/alloc/deployed.h"
#include "core/model/cluster/stopping.h"
#include "core/model/job/depends_on.h"
#include "core/model/job/properties.h"
#include "core/sched/reconcile/reschedule.h"
#include "core/sched/reconcile/turns.h"
#include "core/sched/update_hold.h"

namespace core::leader {
namespace {

using model::AllocPtr;
using model::DeployedGroup;

// The least time between two steps of one deployment. Allocations that become healthy within it share an
// evaluation.
constexpr Duration kApart = 1s;

// Whether enough allocations have become healthy, including those that were lost or drained afterwards.
bool has_progressed(const DeployedGroup& group, const model::FindAlloc& find) {
  if (!group.awaits_promotion()) return group.healthy_allocs >= group.desired_total;
  return group.desired_canaries <= std::ranges::count_if(group.placed_canaries, [&](const AllocId& id) {
           const auto canary = find(id);
           return canary && canary->is_healthy();
         });
}

// The action that the allocations of a deployment need from the leader.
struct Survey {
  std::size_t size = 0;
  Index health;                             // when the last one became healthy
  const DeployedGroup* hopeless = nullptr;  // a group whose unhealthy allocation ends the deployment
  std::map<AllocId, model::DesiredTransition> again;  // to be rescheduled
  // By group, when the oldest allocation without a verdict was placed. Not set if one will never be healthy.
  std::map<std::string, WallTime> awaited;
  std::optional<Deployments::Failure> unfetchable;
  std::set<std::string> ill;  // all groups like `hopeless`
  WallTime held_up;           // until when new allocations may have had to wait for the end of others

  void await(const std::string& group, WallTime since) {
    auto& oldest = awaited.try_emplace(group, since).first->second;
    oldest = std::min(oldest, since);
  }
};

// Until when the allocation has kept its successor from starting. One that was rescheduled because it failed
// does not count, or a version that fails again and again would never reach its deadline.
WallTime in_the_way_until(const model::Allocation& alloc, const model::StateView& view, WallTime now) {
  if (!alloc.server_terminal()) return {};
  if (alloc.client_status == model::ClientStatus::failed &&
      *alloc.desired_description == model::desired::kRescheduled)
    return {};
  const auto node = model::is_stopping(alloc) ? view.node(alloc.node_id) : nullptr;
  return node && !node->away() ? now : alloc.modify_time;
}

std::optional<Deployments::Failure> failed_prefetch(const model::Allocation& alloc,
                                                    const model::Deployment& deployment) {
  if (!alloc.desired_transition.prefetch.value_or(false) || alloc.terminal()) return std::nullopt;
  const auto done = model::prefetched_of(alloc.task_states.unpack());
  const auto group = deployment.groups.find(alloc.task_group);
  if (!done || done->error.empty() || done->job_modify_index != deployment.job_spec_modify_index.value ||
      group == deployment.groups.end())
    return std::nullopt;
  return Deployments::Failure{deployment.id,
                              "Failed to fetch on node " + alloc.node_name + ": " + done->error,
                              group->second.auto_revert};
}

// A migration may fail after it has counted as healthy.
bool is_awaited_complete(const model::Allocation& alloc) {
  return alloc.job && properties_of(*alloc.job).fails_with_awaited_group &&
         std::ranges::any_of(alloc.job->groups, [&](const model::TaskGroup& group) {
           return std::ranges::count(group.depends_on, alloc.task_group + ":complete") > 0;
         });
}

Survey survey(const model::Deployment& deployment, const model::StateView& view, WallTime now) {
  Survey out;
  const auto note = [&](const AllocPtr& alloc) {
    if (alloc) out.held_up = std::max(out.held_up, in_the_way_until(*alloc, view, now));
  };
  for (const auto& alloc : view.allocs_of(deployment.job_key())) {
    ++out.size;
    note(alloc);
    if (!out.unfetchable) out.unfetchable = failed_prefetch(*alloc, deployment);
    if (*alloc->deployment_id != deployment.id) continue;
    for (const auto& victim : alloc->preempted_allocations) note(view.alloc(victim));
    if (alloc->is_healthy()) out.health = std::max(out.health, alloc->health.modify_index);
    if (!alloc->terminal() && !alloc->health.healthy) out.await(alloc->task_group, alloc->create_time);
    const bool failed = alloc->client_status == model::ClientStatus::failed;
    if (!failed && !alloc->is_unhealthy()) continue;
    if (alloc->server_terminal() || !alloc->next_allocation->empty()) continue;
    const auto group = deployment.groups.find(alloc->task_group);
    if (group == deployment.groups.end()) continue;
    const bool may_retry = sched::next_reschedule(*alloc).has_value();
    const bool hopeless = group->second.progress_deadline == Duration::zero() || (failed && !may_retry);
    // One that failed while a plan was updating it in place has no verdict. That says nothing about the new
    // version, so it is only rescheduled.
    if ((alloc->is_unhealthy() && hopeless) || (failed && !may_retry && is_awaited_complete(*alloc))) {
      if (out.hopeless == nullptr) out.hopeless = &group->second;
      out.ill.insert(alloc->task_group);
    }
    if (alloc->is_unhealthy() || !may_retry) out.await(alloc->task_group, {});
    if (may_retry && !alloc->desired_transition.reschedule.value_or(false))
      out.again[alloc->id].reschedule = true;
  }
  return out;
}

// When the group fails the deployment. Allocations can still be awaited after enough have become healthy:
// replacements, and those of a system job on nodes that joined. Each has a whole deadline to itself, because
// the group's may be long past, as when a canary is drained while it waits for promotion.
std::optional<WallTime> deadline_of(const std::string& name, const DeployedGroup& group, const Survey& allocs,
                                    const model::FindAlloc& find) {
  if (!group.require_progress_by.at.set()) return std::nullopt;
  const auto required = std::max(group.require_progress_by.at, allocs.held_up + group.progress_deadline);
  if (!has_progressed(group, find)) return required;
  const auto awaited = allocs.awaited.find(name);
  if (awaited == allocs.awaited.end()) return std::nullopt;
  return std::max(required, awaited->second + group.progress_deadline);
}

// In a Compose project an ill service holds up only its dependents and its siblings, so the deployment fails
// when the others are through. A rollback does not wait.
bool others_go_on(const model::Deployment& deployment, std::set<std::string> stuck,
                  const model::StateView& view) {
  const auto job = view.job(deployment.job_key());
  if (!job || !properties_of(*job).deploys_groups_independently ||
      std::ranges::any_of(stuck, [&](const auto& name) { return deployment.groups.at(name).auto_revert; }))
    return false;
  const auto is_unplaced = [&](const std::string& name) {
    const auto group = deployment.groups.find(name);
    return group != deployment.groups.end() && group->second.placed_allocs == 0;
  };
  const sched::Turns turns(*job, view.allocs_of(key(*job)), view);
  for (std::size_t known = 0; std::exchange(known, stuck.size()) != stuck.size();)
    for (const auto& group : job->groups) {
      for (const auto& sibling : turns.awaited(group.name))
        if (stuck.contains(sibling)) stuck.insert(group.name);
      for (const auto& text : group.depends_on)
        if (const auto awaited = model::read_dependency(text);
            awaited && stuck.contains(awaited->group) && is_unplaced(group.name))
          stuck.insert(group.name);
    }
  // The canaries of all groups are promoted together.
  const bool may_promote = std::ranges::none_of(deployment.groups, [&](const auto& one) {
    return stuck.contains(one.first) && one.second.awaits_promotion();
  });
  return std::ranges::any_of(deployment.groups, [&](const auto& one) {
    const auto& group = one.second;
    return !stuck.contains(one.first) &&
           (group.awaits_promotion() ? may_promote : group.healthy_allocs < group.desired_total);
  });
}

bool promotes_itself(const model::Deployment& deployment, const model::FindAlloc& find,
                     const model::StateView& view) {
  bool any = false;
  for (const auto& [name, group] : deployment.groups) {
    if (!group.awaits_promotion()) continue;
    if (!group.auto_promote || model::healthy_canaries(group, find) < group.desired_canaries) return false;
    any = true;
  }
  const auto job = any ? view.job(deployment.job_key()) : nullptr;
  return any && !(job && sched::is_undecided(view, *job, deployment));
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
    if (changed.desired_transition.prefetch.value_or(false) && !alloc->server_side)
      prefetching_.insert(changed.job_key());
  } else if (const auto* deployment = change.fact.get_if<model::DeploymentChanged>()) {
    dirty_.insert(deployment->deployment->id);
  }
}

Deployments::Step Deployments::advance(const model::StateView& view, Instant now, WallTime wall) {
  for (auto& id : agenda.take_due(now)) dirty_.insert(std::move(id));
  for (const auto& job : std::exchange(prefetching_, {}))
    for (const auto& deployment : view.deployments_of(job)) dirty_.insert(deployment->id);
  Step step;
  const Look at{view, now, wall};
  while (const auto next = dirty_.take(now)) {
    const auto& id = *next;
    agenda.erase(id);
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
    agenda.set(id, last->second + kApart);
    return false;
  }
  last->second = now;
  agenda.await_outcome(id);
  return true;
}

void Deployments::look_at(const model::Deployment& deployment, const Look& at, Step& step) {
  const auto& id = deployment.id;
  const auto find = [&](const AllocId& alloc) { return at.view.alloc(alloc); };
  const bool paused = deployment.status == model::DeploymentStatus::paused;

  auto allocs = survey(deployment, at.view, at.wall);
  dirty_.charge(allocs.size);
  if (allocs.unfetchable) {
    if (ask(id, at.now)) step.fail.push_back(std::move(*allocs.unfetchable));
    return;
  }
  if (allocs.hopeless != nullptr && others_go_on(deployment, allocs.ill, at.view)) {
    std::erase_if(allocs.again,
                  [&](const auto& one) { return allocs.ill.contains(find(one.first)->task_group); });
  } else if (allocs.hopeless != nullptr) {
    if (ask(id, at.now))
      step.fail.push_back({id, model::deployment::kUnhealthy, allocs.hopeless->auto_revert});
    return;
  }

  std::optional<WallTime> deadline;
  Duration longest{};  // of the groups' progress deadlines
  bool revert = false;
  for (const auto& [name, group] : deployment.groups) {
    const auto own = deadline_of(name, group, allocs, find);
    if (!own) continue;
    deadline = std::min(deadline.value_or(*own), *own);
    longest = std::max(longest, group.progress_deadline);
    revert = revert || group.auto_revert;
  }
  if (deadline && !paused && *deadline <= at.wall) {
    if (ask(id, at.now)) step.fail.push_back({id, model::deployment::kTooSlow, revert});
    return;
  }
  if (!paused && promotes_itself(deployment, find, at.view)) {
    if (ask(id, at.now)) step.promote.push_back(id);
  } else if (!allocs.again.empty()) {
    if (ask(id, at.now)) step.reschedule.emplace(id, std::move(allocs.again));
  } else if (allocs.health > Index{} && !is_seen(allocs.health, deployment, at.view)) {
    if (ask(id, at.now)) step.evaluate.push_back(id);
  }
  if (!deadline || paused) return;
  // A deadline is further away only if the wall clock was set back. It may be corrected at any time, which no
  // timer would notice.
  const auto due = at.now + std::min(*deadline - at.wall, std::max(longest, kApart));
  agenda.look_by(id, due);
}

}  // namespace core::leader
