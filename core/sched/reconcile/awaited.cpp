// SPDX-License-Identifier: MPL-2.0
#include "core/sched/reconcile/awaited.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/feature.h"
#include "core/model/job/after.h"
#include "core/model/job/depends_on.h"
#include "core/model/job/properties.h"
#include "core/model/job/turn_wait.h"
#include "core/sched/feature_table.h"
#include "core/sched/reconcile/changes.h"
#include "core/sched/reconcile/dispatch_queue.h"
#include "core/sched/reconcile/turns.h"

namespace core::sched {
namespace {

using model::AllocPtr;
using model::AwaitedState;
using model::ClientStatus;

bool has_ended_well(const model::Allocation& alloc) {
  return alloc.client_status == ClientStatus::complete && ran_successfully(alloc);
}

// A deployment's verdict is final, but the check of a Compose service may pass later.
bool has_recovered(const model::Allocation& alloc) {
  if (!alloc.is_unhealthy() || !alloc.job || !properties_of(*alloc.job).recovers_from_unhealthy) return false;
  return any_hook(&Feature::sched, &FeatureTable::passes_checks, alloc);
}

bool is_up(const model::Allocation& alloc) {
  if (alloc.terminal() || alloc.client_status != ClientStatus::running) return false;
  return alloc.deployment_id->empty() || alloc.is_healthy() || has_recovered(alloc);
}

bool has_pending_eval(const model::StateView& view, const model::JobKey& job) {
  const auto evals = view.evals_of(job);
  return std::any_of(evals.begin(), evals.end(),
                     [](const auto& eval) { return eval->status == model::EvalStatus::pending; });
}

bool is_in_state(model::GroupState state, const model::Allocation& alloc) {
  if (state != model::GroupState::started)
    return has_ended_well(alloc) || (state == model::GroupState::healthy && is_up(alloc));
  return alloc.task_states.started();
}

// Whether each instance of the group, in the job's current version, is as far. Of a job that runs everywhere
// there are as many instances as were placed. `canaries_suffice`: their promotion may wait for those who ask.
bool is_reached(model::GroupState state, bool canaries_suffice, const model::Job& job,
                const model::TaskGroup& group, const std::vector<AllocPtr>& allocs) {
  std::set<std::string> reached, others;  // names; with the node for a job that runs everywhere
  const bool everywhere = job.everywhere(group);
  auto needed = group.count.value_or(1);
  for (const auto& alloc : allocs) {
    if (alloc->task_group != group.name || !is_current(*alloc, job)) continue;
    const auto instance = everywhere ? alloc->name + "@" + alloc->node_id.text : alloc->name;
    (is_in_state(state, *alloc) ? reached : others).insert(instance);
    if (canaries_suffice && alloc->is_canary() && group.update)
      needed = std::min(needed, group.update->canary);
  }
  if (!everywhere) return static_cast<std::int64_t>(reached.size()) >= needed;
  return !reached.empty() && std::includes(reached.begin(), reached.end(), others.begin(), others.end());
}

bool is_reached(AwaitedState state, const model::Job& job, const std::vector<AllocPtr>& allocs) {
  const auto wanted =
      state == AwaitedState::healthy ? model::GroupState::healthy : model::GroupState::complete;
  return std::all_of(job.groups.begin(), job.groups.end(), [&](const model::TaskGroup& group) {
    return is_reached(wanted, false, job, group, allocs);
  });
}

// Whether the work starts the group, or replaces it with a new version.
bool begins_version(const GroupWork& work, const model::Job& job, const std::vector<AllocPtr>& allocs) {
  const auto ours = [&](const AllocPtr& alloc) { return alloc->task_group == work.group->name; };
  // It has started: what is placed now only replaces or adds to that.
  if (std::any_of(allocs.begin(), allocs.end(),
                  [&](const AllocPtr& alloc) { return ours(alloc) && is_current(*alloc, job); }))
    return false;
  const bool runs = std::any_of(allocs.begin(), allocs.end(),
                                [&](const AllocPtr& alloc) { return ours(alloc) && !alloc->terminal(); });
  if (runs && work.replace.empty()) return false;  // the new version changes nothing about what runs
  return !work.replace.empty() || !work.place.empty();
}

void hold_back(GroupWork& work, const model::Job& job) {
  work.update.clear();
  work.replace.clear();
  std::erase_if(work.place, [&](const Place& place) {
    return job.everywhere(*work.group) || !place.previous || !version_to_keep(*place.previous, job);
  });
  for (auto& place : work.place) place.job = place.previous->job;
}

bool is_reached(const model::StateView& view, const model::Job& waiting, const std::string& text) {
  const auto awaited = model::read_awaited(text);
  if (!awaited.ok()) return true;  // no job with such a text is registered
  const model::JobKey key{waiting.ns, awaited->job};
  const auto job = view.job(key);
  // In a chain the dispatch has waited already, or a user has made it.
  if (job && job->starts_others()) return waiting.dispatched;
  if (!job || job->stop) return false;
  if (awaited->state == AwaitedState::complete && !job->ends()) return false;
  if (job->any_group_everywhere() && has_pending_eval(view, key)) return false;
  return is_reached(awaited->state, *job, view.allocs_of(key));
}

// Whether a deployment of the job's current version runs to which the group does not belong.
bool others_deploy(const model::StateView& view, const model::Job& job, const model::TaskGroup& group) {
  const auto deployments = view.deployments_of(key(job));
  return std::any_of(deployments.begin(), deployments.end(), [&](const auto& deployment) {
    return deployment->active() && model::is_of(*deployment, job) && !deployment->groups.contains(group.name);
  });
}

}  // namespace

std::vector<std::string> missing_groups(const model::Job& job, const model::TaskGroup& group,
                                        const std::vector<AllocPtr>& allocs) {
  std::vector<std::string> out;
  for (const auto& text : group.depends_on) {
    const auto wanted = model::read_dependency(text);
    const auto* const other = wanted ? job.group(wanted->group) : nullptr;
    if (other != nullptr && other->count != 0 && !is_reached(wanted->state, true, job, *other, allocs))
      out.push_back(std::string(model::kGroupWait) + text);
  }
  return out;
}

bool is_complete(const model::Job& job, const std::vector<AllocPtr>& allocs) {
  return !job.stop && !job.starts_others() && is_reached(AwaitedState::complete, job, allocs);
}

std::vector<std::string> missing_for(const model::StateView& view, const model::Job& job,
                                     const model::TaskGroup& group) {
  auto out = model::awaited_by(job, group);
  const bool waited =
      std::erase_if(out, [&](const std::string& text) { return is_reached(view, job, text); }) > 0;
  if (waited && out.empty() && others_deploy(view, job, group)) out.push_back(job.id.text + ":healthy");
  if (is_queued(job, view)) out.push_back(job.parent_id + std::string(model::kQueueWait));
  return out;
}

std::vector<std::string> hold_waiting(GroupWork& work, const model::Job& job,
                                      const std::vector<AllocPtr>& allocs, const model::StateView& view) {
  const auto& group = *work.group;
  if (job.after.empty() && group.after.empty() && !has_queue(job, view)) return {};
  if (!begins_version(work, job, allocs)) return {};
  auto missing = missing_for(view, job, group);
  if (!missing.empty()) hold_back(work, job);
  return missing;
}

std::vector<std::string> hold_dependent(GroupWork& work, const model::Job& job,
                                        const std::vector<AllocPtr>& allocs) {
  if (work.group->depends_on.empty() || !begins_version(work, job, allocs)) return {};
  auto missing = missing_groups(job, *work.group, allocs);
  work.held = !missing.empty();
  if (work.held) hold_back(work, job);
  return missing;
}

bool may_go_on(const model::StateView& view, const model::Evaluation& blocked) {
  const auto job = view.job(blocked.job_key());
  if (!job || job->stop) return false;
  std::optional<Turns> turns;
  return std::any_of(blocked.waits_for.begin(), blocked.waits_for.end(), [&](const auto& waiting) {
    const auto* const group = job->group(waiting.first);
    if (group == nullptr) return true;
    if (std::ranges::any_of(waiting.second, model::is_turn_wait)) {
      if (!turns) turns.emplace(*job, view.allocs_of(key(*job)), view);
      return turns->missing(group->name).empty();
    }
    if (!waiting.second.empty() && model::is_group_wait(waiting.second.front()))
      return missing_groups(*job, *group, view.allocs_of(key(*job))).empty();
    return missing_for(view, *job, *group).empty();
  });
}

}  // namespace core::sched
