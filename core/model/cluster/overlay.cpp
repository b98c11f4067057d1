// SPDX-License-Identifier: MPL-2.0
#include "core/model/cluster/overlay.h"

#include <algorithm>
#include <utility>

#include "core/model/cluster/stopping.h"

namespace core::model {
namespace {

bool by_id(const AllocPtr& a, const AllocPtr& b) { return a->id < b->id; }

// The base's allocations, with changed ones replaced and new ones added, in id order.
template <class Key>
std::vector<AllocPtr> merged(std::vector<AllocPtr> base, const std::map<AllocId, AllocPtr>& changed,
                             const std::map<Key, std::set<AllocId>>& index, const Key& key) {
  const auto it = index.find(key);
  if (it == index.end()) return base;
  std::erase_if(base, [&](const auto& alloc) { return changed.contains(alloc->id); });
  for (const auto& id : it->second) base.push_back(changed.at(id));
  std::sort(base.begin(), base.end(), by_id);
  return base;
}

}  // namespace

void Overlay::put(AllocPtr alloc) const {
  const auto before = this->alloc(alloc->id);
  if (before && !before->terminal()) added_[before->node_id] -= amount(*before);
  if (!alloc->terminal()) added_[alloc->node_id] += amount(*alloc);
  by_node_[alloc->node_id].insert(alloc->id);
  by_job_[alloc->job_key()].insert(alloc->id);
  by_eval_[alloc->eval_id].insert(alloc->id);
  const auto id = alloc->id;
  allocs_[id] = std::move(alloc);
}

void Overlay::add(const Plan& plan) {
  unfold();
  lay(plan);
}

void Overlay::refer_to(const Plan& plan) {
  if (plan.placements.empty() && plan.stops.empty()) return;
  if (!only_creates(plan)) return add(plan);
  for (const auto& placement : plan.placements) added_[placement.node_id] += amount(plan, placement);
  folded_.push_back(&plan);
}

// Whether each placement is a new allocation of the job's current version, and nothing else changes.
bool Overlay::only_creates(const Plan& plan) const {
  const auto job = base_.job(plan.job);
  if (!job || !plan.is_for(*job) || job->version != plan.job_version) return false;
  if (!plan.stops.empty() || refers_to(plan.job)) return false;
  return std::all_of(plan.placements.begin(), plan.placements.end(), [&](const Placement& placement) {
    return version_of(plan, placement) == job->version && placement.preempted.empty() &&
           !allocs_.contains(placement.id) && !base_.alloc_identity(placement.id);
  });
}

bool Overlay::refers_to(const JobKey& job) const {
  return std::any_of(folded_.begin(), folded_.end(), [&](const Plan* plan) { return plan->job == job; });
}

void Overlay::unfold() const {
  for (const auto* plan : std::exchange(folded_, {})) {
    for (const auto& placement : plan->placements) added_[placement.node_id] -= amount(*plan, placement);
    lay(*plan);
  }
}

void Overlay::lay(const Plan& plan) const {
  for (const auto& stop : plan.stops) {
    const auto before = alloc(stop.id);
    if (!before) continue;
    auto after = *before;
    after.desired_status = stop.desired_status;
    after.desired_description = stop.description;
    if (stop.client_status) after.client_status = *stop.client_status;
    if (stop.rejoined) after.next_allocation = {};
    put(std::make_shared<const Allocation>(std::move(after)));
  }
  const auto current = base_.job(plan.job);
  if (!current || !plan.is_for(*current) || current->version != plan.job_version) return;
  const PlacedAllocs placed(plan);
  for (const auto& placement : plan.placements) {
    const auto before =
        version_of(plan, placement) == plan.job_version ? nullptr : alloc(placement.previous_allocation);
    const auto& job = before ? before->job : current;
    if (!job || job->version != version_of(plan, placement)) continue;
    for (const auto& id : placement.preempted)
      if (const auto victim = alloc(id); victim && !victim->terminal())
        put(std::make_shared<const Allocation>(preempted(*victim, placement.id)));
    auto made = placed.of(placement, job);
    if (const auto stored = base_.alloc(placement.id)) made.client_status = stored->client_status;
    put(std::make_shared<const Allocation>(std::move(made)));
  }
}

AllocPtr Overlay::alloc(const AllocId& id) const {
  unfold();
  const auto it = allocs_.find(id);
  return it != allocs_.end() ? it->second : base_.alloc(id);
}

std::vector<AllocPtr> Overlay::allocs_on(const NodeId& node) const {
  unfold();
  return merged(base_.allocs_on(node), allocs_, by_node_, node);
}
std::vector<AllocPtr> Overlay::allocs_of(const JobKey& job) const {
  if (refers_to(job)) unfold();
  return merged(base_.allocs_of(job), allocs_, by_job_, job);
}
std::vector<AllocPtr> Overlay::allocs_of(const EvalId& eval) const {
  unfold();
  return merged(base_.allocs_of(eval), allocs_, by_eval_, eval);
}

void Overlay::each_brief_on(const NodeId& node, const VisitBrief& visit) const {
  unfold();
  const auto own = by_node_.find(node);
  if (own == by_node_.end()) return base_.each_brief_on(node, visit);
  base_.each_brief_on(node, [&](const AllocBrief& alloc) {
    if (!allocs_.contains(alloc.id())) visit(alloc);
  });
  for (const auto& id : own->second) visit_brief(allocs_.at(id), visit);
}

// Plans that are still folded stop nothing.
std::vector<AllocPtr> Overlay::stopping_on(const NodeId& node) const {
  auto out = merged(base_.stopping_on(node), allocs_, by_node_, node);
  std::erase_if(out, [](const AllocPtr& one) { return !is_stopping(*one); });
  return out;
}

void Overlay::each_stopping_node(const std::function<void(const NodeId&)>& visit) const {
  base_.each_stopping_node(visit);
  for (const auto& [node, ids] : by_node_) visit(node);
}

Amount Overlay::used_on(const NodeId& node) const {
  auto used = base_.used_on(node);
  if (const auto it = added_.find(node); it != added_.end()) used += it->second;
  return used;
}

void Overlay::each_use(const std::function<void(const NodeId&, const Amount&)>& visit) const {
  base_.each_use(visit);
  for (const auto& [node, added] : added_) visit(node, added);
}

}  // namespace core::model
