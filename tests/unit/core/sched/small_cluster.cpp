// SPDX-License-Identifier: MPL-2.0
#include "tests/unit/core/sched/small_cluster.h"

#include <algorithm>

#include "core/leader/deployments.h"
#include "core/model/alloc/deployed.h"

namespace test {

using namespace core;
using namespace core::model;

NodePtr SmallCluster::add(const NodeBuilder& node) {
  auto made = node.build();
  made.modify_index = next();
  auto shared = std::make_shared<const Node>(std::move(made));
  state_.put(shared);
  return shared;
}

void SmallCluster::add_nodes(std::uint64_t count, std::uint64_t first) {
  for (auto n = first; n < first + count; ++n) add(NodeBuilder(n));
}

JobPtr SmallCluster::add(JobBuilder job) {
  auto made = job.build();
  const auto index = next();
  made.create_index = made.modify_index = made.job_modify_index = index;
  if (const auto before = state_.job(key(made))) {
    made.create_index = before->create_index;
    made.version = before->version + 1;
  }
  auto shared = std::make_shared<const Job>(std::move(made));
  state_.put(shared);
  return shared;
}

AllocId SmallCluster::add(const Allocation& alloc) {
  state_.put(std::make_shared<const Allocation>(alloc));
  return alloc.id;
}

sched::Decision SmallCluster::decide(const Job& job, const char* trigger) {
  Evaluation eval;
  eval.id = {make_uuid(rng_)};
  eval.ns = job.ns;
  eval.type = job.type;
  eval.priority = job.priority;
  eval.job_id = job.id;
  eval.triggered_by = trigger;
  return decide(eval);
}

sched::Decision SmallCluster::decide(const Evaluation& eval) {
  return sched::schedule(eval, state_, rng_, now_, options);
}

void SmallCluster::count(const Allocation& next, const AllocPtr& before) {
  const auto stored = state_.deployment(*next.deployment_id);
  if (!stored || !stored->groups.contains(next.task_group)) return;
  auto deployment = *stored;
  auto& group = deployment.groups.at(next.task_group);
  if (!before || *before->deployment_id != deployment.id)
    model::count(group, next, Joins{}, now_);
  else
    model::count(group, next, before->health.healthy, now_);
  deployment.modify_index = this->next();
  state_.put(std::make_shared<const Deployment>(std::move(deployment)));
}

void SmallCluster::change(const AllocId& id, const std::function<void(Allocation&)>& change) {
  const auto before = state_.alloc(id);
  auto alloc = *before;
  change(alloc);
  alloc.modify_index = next();
  alloc.modify_time = now_;
  if (alloc.health.healthy != before->health.healthy) alloc.health.modify_index = alloc.modify_index;
  count(alloc, before);
  state_.put(std::make_shared<const Allocation>(std::move(alloc)));
}

void SmallCluster::apply(const sched::Decision& decision) {
  const auto& plan = decision.plan;
  for (const auto& change : plan.deployment_changes) {
    auto deployment = *state_.deployment(change.id);
    deployment.status = change.status;
    deployment.status_description = change.description;
    state_.put(std::make_shared<const Deployment>(std::move(deployment)));
  }
  if (plan.deployment) {
    auto deployment = *plan.deployment;
    deployment.create_index = deployment.modify_index = next();
    state_.put(std::make_shared<const Deployment>(std::move(deployment)));
  }
  for (const auto& stop : plan.stops)
    change(stop.id, [&](Allocation& a) {
      a.desired_status = stop.desired_status;
      a.desired_description = stop.description;
      if (stop.client_status) a.client_status = *stop.client_status;
      if (!stop.followup_eval.empty()) a.followup_eval = stop.followup_eval;
      if (stop.rejoined) a.next_allocation = {};
    });
  for (const auto& placement : plan.placements) {
    const auto version = version_of(plan, placement);
    auto alloc = placed_alloc(plan, placement,
                              version == plan.job_version ? state_.job(plan.job)
                                                          : state_.alloc(placement.previous_allocation)->job);
    for (const auto& id : placement.preempted)
      change(id, [&](Allocation& a) { a = preempted(a, placement.id); });
    const auto before = state_.alloc(alloc.id);
    alloc.create_index = before ? before->create_index : next();
    alloc.create_time = before ? before->create_time : now_;
    if (before) alloc.client_status = before->client_status, alloc.task_states = before->task_states;
    alloc.modify_index = next();
    alloc.modify_time = now_;
    count(alloc, before);
    if (!before && !alloc.previous_allocation->empty())
      change(*alloc.previous_allocation, [&](Allocation& a) { a.next_allocation = alloc.id; });
    state_.put(std::make_shared<const Allocation>(std::move(alloc)));
  }
  state_.put(std::make_shared<const Evaluation>(decision.eval));
  for (const auto& eval : decision.follow_ups) state_.put(std::make_shared<const Evaluation>(eval));
}

sched::Decision SmallCluster::run(const Job& job, const char* trigger) {
  auto decision = decide(job, trigger);
  apply(decision);
  return decision;
}

sched::Decision SmallCluster::run(const Evaluation& eval) {
  auto decision = decide(eval);
  apply(decision);
  return decision;
}

void SmallCluster::set_node(const NodeId& id, NodeStatus status) {
  auto node = *state_.node(id);
  node.status = status;
  node.status_updated_at = now();
  node.modify_index = next();
  state_.put(std::make_shared<const Node>(std::move(node)));
}

void SmallCluster::set_client(const AllocId& id, ClientStatus status) {
  change(id, [&](Allocation& a) {
    a.client_status = status;
    auto states = a.task_states.unpack();
    auto& task = states["server"];
    task.state = a.client_terminal() ? TaskStatus::dead : TaskStatus::running;
    task.failed = status == ClientStatus::failed;
    if (a.client_terminal()) task.finished_at = {now_};
    a.task_states = states;
    if (status == ClientStatus::failed && !a.deployment_id->empty()) a.health.healthy = false;
  });
}

void SmallCluster::settle() {
  state_.each_job([&](const JobPtr& job) {
    for (const auto& alloc : state_.allocs_of(key(*job))) {
      if (alloc->client_terminal()) continue;
      if (alloc->server_terminal())
        set_client(alloc->id, ClientStatus::complete);
      else if (alloc->client_status == ClientStatus::pending)
        set_client(alloc->id, ClientStatus::running);
    }
  });
}

void SmallCluster::mark_migrate(const AllocId& id) {
  change(id, [](Allocation& a) { a.desired_transition.migrate = true; });
}

void SmallCluster::set_health(const AllocId& id, bool healthy) {
  change(id, [&](Allocation& a) { a.health.healthy = healthy; });
}

void SmallCluster::heal() {
  state_.each_job([&](const JobPtr& job) {
    for (const auto& alloc : state_.allocs_of(key(*job)))
      if (!alloc->terminal() && alloc->client_status == ClientStatus::running &&
          !alloc->deployment_id->empty() && !alloc->health.healthy)
        set_health(alloc->id, true);
  });
}

DeploymentPtr SmallCluster::deployment(const Job& job) const {
  DeploymentPtr newest;
  for (const auto& deployment : state_.deployments_of(key(job)))
    if (!newest || newest->create_index < deployment->create_index) newest = deployment;
  return newest;
}

void SmallCluster::set_deployment(const Job& job, DeploymentStatus status) {
  auto next = *deployment(job);
  next.status = status;
  state_.put(std::make_shared<const Deployment>(std::move(next)));
}

void SmallCluster::promote(const Deployment& deployment) {
  auto next = deployment;
  std::vector<AllocId> canaries;
  for (auto& [name, group] : next.groups) {
    group.promoted = true;
    canaries.insert(canaries.end(), group.placed_canaries.begin(), group.placed_canaries.end());
  }
  state_.put(std::make_shared<const Deployment>(std::move(next)));
  for (const auto& id : canaries) change(id, [](Allocation& a) { a.health.canary = false; });
}

void SmallCluster::watch_deployments() {
  leader::Deployments watch;
  watch.rebuild(state_);
  const auto step = watch.advance(state_, Instant{}, now_);
  for (const auto& [id, allocs] : step.reschedule)
    for (const auto& [alloc, wish] : allocs)
      change(alloc, [&wish = wish](Allocation& a) { a.desired_transition = wish; });
  for (const auto& id : step.promote) promote(*state_.deployment(id));
  for (const auto& failure : step.fail) {
    auto next = *state_.deployment(failure.deployment);
    next.status = DeploymentStatus::failed;
    state_.put(std::make_shared<const Deployment>(std::move(next)));
  }
}

std::vector<AllocPtr> SmallCluster::allocs(const Job& job) const { return state_.allocs_of(key(job)); }

std::vector<AllocPtr> SmallCluster::live(const Job& job) const {
  auto all = allocs(job);
  std::erase_if(all, [](const auto& alloc) { return alloc->terminal(); });
  return all;
}

std::vector<std::string> names(const std::vector<AllocPtr>& allocs) {
  std::vector<std::string> out;
  for (const auto& alloc : allocs) out.push_back(alloc->name.substr(alloc->job_id.text.size() + 1));
  std::sort(out.begin(), out.end());
  return out;
}

}  // namespace test
