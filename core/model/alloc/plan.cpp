// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/plan.h"

namespace core::model {
namespace {

const PlanGroup& group_of(const Plan& plan, const Placement& placement) {
  ASSERT(placement.group < plan.groups.size());
  return plan.groups[placement.group];
}

// Adds the networks and cores that the scheduler assigned to the task, or to the group if that is empty.
void assign(Resources& asked, const Placement& placement, const std::string& task) {
  if (const auto held = placement.held.find(task);
      held != placement.held.end() && !held->second.cores.empty())
    asked.cpu = held->second.cpu;
  const auto found = placement.networks.find(task);
  if (found != placement.networks.end()) asked.networks = found->second;
}

}  // namespace

std::uint64_t version_of(const Plan& plan, const Placement& placement) {
  return group_of(plan, placement).job_version.value_or(plan.job_version);
}

PlacedAllocs::PlacedAllocs(const Plan& plan) : plan_(plan) {
  for (const auto& group : plan.groups) groups_.push_back({group.tasks, group.shared});
}

Allocation PlacedAllocs::of(const Placement& placement, JobPtr job) const {
  const auto& group = group_of(plan_, placement);
  Allocation out;
  out.id = placement.id;
  out.ns = plan_.job.ns;
  out.eval_id = plan_.eval_id;
  out.name = placement.name;
  out.node_id = placement.node_id;
  out.node_name = placement.node_name;
  out.job_id = plan_.job.id;
  out.job = std::move(job);
  out.job_version = version_of(plan_, placement);
  out.task_group = group.name;
  out.task_resources = groups_[placement.group].tasks;
  out.shared = groups_[placement.group].shared;
  const auto of_group = placement.networks.count("") + placement.held.count("");
  if (of_group > 0) out.shared.change([&](auto& shared) { assign(shared, placement, ""); });
  if (placement.networks.size() + placement.held.size() > of_group)
    out.task_resources.change([&](auto& tasks) {
      for (auto& [task, asked] : tasks) assign(asked, placement, task);
    });
  if (!placement.held.empty()) out.held = placement.held;
  out.metrics = placement.metrics;
  out.previous_allocation = placement.previous_allocation;
  out.reschedule_tracker = placement.reschedule_tracker;
  out.deployment_id = group.deployment;
  out.health.canary = placement.canary;
  out.preempted_allocations = placement.preempted;
  return out;
}

Amount amount(const PlanGroup& group) {
  auto out = amount(group.shared);
  for (const auto& [task, asked] : group.tasks) out += amount(asked);
  return out;
}

Amount amount(const PlanGroup& group, const Holdings& held) {
  auto out = amount(group);
  for (const auto& [task, own] : held) out.cpu += own.cpu;
  return out;
}

Amount amount(const Plan& plan, const Placement& placement) {
  return amount(group_of(plan, placement), placement.held);
}

}  // namespace core::model
