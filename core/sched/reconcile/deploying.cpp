// SPDX-License-Identifier: MPL-2.0
#include "core/sched/reconcile/deploying.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/base/uuid_order.h"
#include "core/model/alloc/kept_container.h"
#include "core/model/job/usual_update.h"
#include "core/sched/reconcile/changes.h"
#include "core/sched/update_hold.h"

namespace core::sched {
namespace {

// For system jobs `canary` is a percentage of the nodes that change.
std::int64_t canary_nodes(const model::UpdateStrategy& update, std::size_t nodes) {
  const auto percent = std::min<std::int64_t>(update.canary, 100);
  return std::min((percent * static_cast<std::int64_t>(nodes) + 99) / 100, update.max_parallel);
}

// Whether `job` starts the group again, and the allocation's successor takes over its containers.
bool restarts_containers(const model::Allocation& alloc, const model::Job& job,
                         const model::TaskGroup& group) {
  const auto mark = group.meta.find(model::kStartedMeta);
  const auto* old = mark != group.meta.end() && alloc.job ? alloc.job->group(group.name) : nullptr;
  if (old == nullptr || old->tasks.size() != group.tasks.size() || std::ranges::count(old->meta, *mark) > 0)
    return false;
  auto successor = alloc;
  successor.job = model::JobPtr(model::JobPtr(), &job);  // does not own the job
  return std::ranges::equal(old->tasks, group.tasks,
                            [&](const model::Task& before, const model::Task& after) {
                              const auto had = model::kept_container_of(alloc, before),
                                         gets = model::kept_container_of(successor, after);
                              return had && gets && had->definition == gets->definition;
                            });
}

}  // namespace

Deploying::Deploying(const model::Job* job, const model::JobKey& key, const model::StateView& view)
    : job_(job != nullptr && !job->stop ? job : nullptr), view_(view) {
  for (const auto& deployment : view.deployments_of(key)) {
    const bool ours = job_ != nullptr && model::is_of(*deployment, *job_);
    if (deployment->active() && !ours)
      over_.push_back({.id = deployment->id,
                       .status = model::DeploymentStatus::cancelled,
                       .description = job_ == nullptr ? model::deployment::kJobStopped
                                                      : model::deployment::kNewerVersion});
    const bool stands = deployment->active() || deployment->status == model::DeploymentStatus::failed;
    // Nodes that had no room for the version, and have it later, need no second deployment.
    proven_ = proven_ || (ours && deployment->status == model::DeploymentStatus::successful);
    if (ours && stands && (!current_ || current_->create_index < deployment->create_index))
      current_ = deployment;
  }
  if (current_ && current_->active()) id_ = current_->id;
}

model::DeployedGroup* Deploying::made_group(const std::string& name) {
  if (!made_) return nullptr;
  const auto found = made_->groups.find(name);
  return found == made_->groups.end() ? nullptr : &found->second;
}

const model::DeployedGroup* Deploying::group_of(const std::string& name) {
  if (!current_) return made_group(name);
  const auto found = current_->groups.find(name);
  return found == current_->groups.end() ? nullptr : &found->second;
}

const model::Shared<DeploymentId>& Deploying::id_for(const std::string& group) const {
  static const model::Shared<DeploymentId> none;
  const auto* deployment = current_ ? current_.get() : made_ ? &*made_ : nullptr;
  return deployment != nullptr && deployment->groups.contains(group) ? id_ : none;
}

DeploymentId Deploying::id() const { return *id_; }

void Deploying::begin(const GroupWork& work, const EvalId& eval, Rng& rng) {
  const auto total = work.update.size() + work.replace.size() + work.place.size();
  const auto* known = group_of(work.group->name);
  // The count alone does not tell: it includes allocations that were replaced after they had been healthy.
  const bool settled = work.unsettled == 0 && !work.unhealthy;
  const bool done =
      known == nullptr || (settled && !known->awaits_promotion() &&
                           known->healthy_allocs >= std::max(known->desired_total, known->desired_canaries));
  const bool everywhere = job_->everywhere(*work.group);  // see finish_everywhere()
  complete_ = complete_ && (everywhere || (total == 0 && !work.waits && done));

  const auto update = model::update_of(*job_, *work.group);
  // Replacing lost allocations of the newest version is no update, and needs no deployment.
  if (!update || current_ || (everywhere && proven_) || total == 0 ||
      (work.known && work.update.empty() && work.replace.empty()))
    return;
  if (!made_) {
    made_.emplace();
    made_->id = {make_uuid_after(eval.text, rng)};
    made_->ns = job_->ns;
    made_->job_id = job_->id;
    made_->job_version = job_->version;
    made_->job_modify_index = job_->modify_index;
    made_->job_spec_modify_index = job_->job_modify_index;
    made_->job_create_index = job_->create_index;
    id_ = made_->id;
  }
  auto& group = made_->groups[work.group->name];
  group.auto_revert = update->auto_revert;
  group.auto_promote = update->auto_promote;
  group.progress_deadline = update->progress_deadline;
  group.desired_total = static_cast<std::int64_t>(total);
}

// A canary cannot take over a container that still runs. So a group whose ended or unhealthy instances start
// again has none, unless its containers change. The job keeps its `canary` for later versions and reverts.
std::size_t Deploying::replaced_after_canaries(const GroupWork& work) const {
  bool repairs = !work.place.empty();
  for (const auto& place : work.replace) {
    if (!restarts_containers(*place.previous, *job_, *work.group)) return work.replace.size();
    repairs = repairs || place.previous->client_terminal() || place.previous->is_unhealthy();
  }
  return repairs ? 0 : work.replace.size();
}

void Deploying::expect_canaries(const model::TaskGroup& group, std::size_t replaced) {
  const auto update = model::update_of(*job_, group);
  if (auto* made = made_group(group.name); made != nullptr && update && replaced > 0 && !job_->stable)
    made->desired_canaries = job_->everywhere(group) ? canary_nodes(*update, replaced) : update->canary;
}

void Deploying::limit(GroupWork& work, const std::vector<model::AllocPtr>& allocs) {
  const auto update = model::update_of(*job_, *work.group);
  const bool everywhere = job_->everywhere(*work.group);
  if (!update || work.held || (everywhere && proven_)) return;
  expect_canaries(*work.group, replaced_after_canaries(work));
  if (everywhere) return limit_everywhere(work, *update);
  const auto* group = group_of(work.group->name);
  const bool awaits = group != nullptr && group->awaits_promotion();
  const bool goes_on = !current_ || current_->status == model::DeploymentStatus::running;
  const bool failed = current_ && current_->status == model::DeploymentStatus::failed;
  // Places that have no version to keep wait while the deployment is paused or awaits promotion. Once it has
  // failed they are filled: that takes nothing away from the older version.
  if (awaits || (!goes_on && !failed))
    std::erase_if(work.place, [&](const Place& place) {
      return !place.previous || !version_to_keep(*place.previous, *job_);
    });
  if (awaits || !goes_on) keep_versions(work);
  if (awaits && goes_on) add_canaries(work, group->desired_canaries, allocs);
  const auto placed = static_cast<std::int64_t>(work.place.size());
  const auto may_go = awaits || !goes_on || work.unhealthy
                          ? 0
                          : std::max<std::int64_t>(0, update->max_parallel - work.unsettled - placed);
  work.replace_max = static_cast<std::size_t>(may_go);
}

void Deploying::apply_hold(GroupWork& work) const {
  if (work.replace.empty() || id_for(work.group->name)->empty()) return;
  const auto hold = update_hold(view_, *job_, *work.group);
  if (hold.replaces_none) work.replace_max = 0;
  if (hold.serving.empty()) return;
  const auto serving =
      std::stable_partition(work.replace.begin(), work.replace.end(),
                            [&](const Place& place) { return !hold.serving.contains(place.previous->id); });
  if (hold.keeps_one && serving != work.replace.end())
    work.replace_max = std::min(work.replace_max, work.replace.size() - 1);
}

// Until the canaries are promoted, a node where the job has ended gets another canary if one is missing, or
// else the version that it had. Returns how many canaries are still missing, for nodes that run an older
// version.
std::int64_t Deploying::place_canaries(GroupWork& work, std::int64_t wanted) const {
  auto missing = wanted - static_cast<std::int64_t>(work.canaries.size());
  const auto choose = [&](Place& place) {
    place.canary = true;
    place.job = nullptr;  // the pass over the nodes has planned the version that the node had
    --missing;
  };
  const bool running = !current_ || current_->status == model::DeploymentStatus::running;
  for (auto& place : work.place) {
    if (!place.previous) continue;
    const bool current = is_current(*place.previous, *job_);
    if (missing > 0 && (current ? place.previous->is_canary() : running))
      choose(place);
    else if (!current)
      place.job = version_to_keep(*place.previous, *job_);
  }
  // Where no node has an older version, the new ones show whether this one is good.
  if (work.replace.empty())
    for (auto& place : work.place)
      if (missing > 0 && !place.previous) choose(place);
  for (auto& place : work.replace) place.canary = true;
  return missing;
}

// New allocations are not limited, and do not count: a node that has no room or has just joined must not stop
// the update of the others.
void Deploying::limit_everywhere(GroupWork& work, const model::UpdateStrategy& update) {
  const auto* group = group_of(work.group->name);
  const bool awaits = group != nullptr && group->awaits_promotion();
  const bool goes_on = !current_ || current_->status == model::DeploymentStatus::running;
  const auto missing = awaits ? place_canaries(work, group->desired_canaries) : 0;
  const auto may_go = !goes_on || work.unhealthy ? 0
                      : awaits                   ? missing
                                                 : update.max_parallel - work.unsettled;
  work.replace_max = static_cast<std::size_t>(std::max<std::int64_t>(0, may_go));
}

// Allocations of older versions are replaced in their own version.
void Deploying::keep_versions(GroupWork& work) const {
  for (auto& place : work.place)
    if (!place.canary && place.previous && !is_current(*place.previous, *job_))
      place.job = version_to_keep(*place.previous, *job_);
}

// Canaries have the names of the allocations that they are to replace; further ones the lowest free names.
void Deploying::add_canaries(GroupWork& work, std::int64_t wanted,
                             const std::vector<model::AllocPtr>& allocs) const {
  std::set<std::string> names;
  for (const auto& canary : work.canaries) names.insert(canary->name);
  auto missing = wanted - static_cast<std::int64_t>(work.canaries.size());
  const auto add = [&](const std::string& name) {
    if (missing <= 0 || !names.insert(name).second) return;
    work.place.push_back({.name = name, .previous = nullptr, .canary = true});
    --missing;
  };
  for (const auto& place : work.replace) add(place.name);
  if (missing <= 0) return;
  for (const auto& alloc : allocs)
    if (!alloc->terminal() && alloc->task_group == work.group->name) names.insert(alloc->name);
  for (std::uint64_t i = 0; missing > 0; ++i) add(model::alloc_name(job_->id, work.group->name, i));
}

// Nodes that have no room for the new version do not count: the deployment can do nothing about them. Nor
// does it wait for canaries there.
void Deploying::finish_everywhere(const model::Plan& plan, const std::vector<GroupWork>& groups) {
  std::map<std::string, std::int64_t> placed, canaries;
  for (const auto& placement : plan.placements) {
    const auto& group = plan.groups[placement.group];
    if (!group.deployment->empty()) ++placed[group.name];
    if (placement.canary) ++canaries[group.name];
  }
  std::int64_t total = 0;
  for (const auto& work : groups) {
    const auto* known = group_of(work.group->name);
    if (known == nullptr) continue;
    if (work.held || !job_->everywhere(*work.group)) {
      total += known->desired_total;
      complete_ = complete_ && !work.held;
      continue;
    }
    const auto open = placed[work.group->name] + static_cast<std::int64_t>(work.replace.size());
    if (auto* made = made_group(work.group->name)) {
      made->desired_total = open;
      made->desired_canaries = canaries[work.group->name];
    }
    total += open;
    complete_ = complete_ && open == 0 && work.unsettled == 0 && !known->awaits_promotion();
  }
  if (!made_ || total > 0) return;
  made_.reset();
  id_ = {};
}

void Deploying::finish(model::Plan& plan, const std::vector<GroupWork>& groups) {
  if (job_ != nullptr && job_->any_group_everywhere()) finish_everywhere(plan, groups);
  if (current_ && current_->status == model::DeploymentStatus::running && complete_ &&
      !is_undecided(view_, *job_, *current_))
    over_.push_back({.id = current_->id,
                     .status = model::DeploymentStatus::successful,
                     .description = model::deployment::kSuccessful});
  plan.deployment_changes = std::move(over_);
  if (!made_) return;
  made_->status_description = model::running_description(*made_);
  plan.deployment = std::move(made_);
}

}  // namespace core::sched
