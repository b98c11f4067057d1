// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/checkers.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/leader/launches.h"
#include "core/model/children.h"
#include "core/sched/awaited.h"
#include "store/history/past.h"

namespace sim {
namespace {

using core::model::AllocPtr;

bool take_ports(const std::vector<core::model::NetworkResource>& networks,
                std::set<std::pair<std::string, std::int64_t>>& taken) {
  for (const auto& network : networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports)
        if (!taken.emplace(network.ip, port.value).second) return false;
  return true;
}

std::string check_node(const core::model::Node& node, const core::model::StateView& state) {
  core::model::Amount used;
  std::set<std::pair<std::string, std::int64_t>> ports;
  for (const auto& alloc : state.allocs_on(node.id)) {
    if (alloc->terminal()) continue;
    used += core::model::amount(*alloc);
    bool free = take_ports(alloc->shared.networks, ports);
    for (const auto& [task, resources] : alloc->task_resources)
      free = take_ports(resources.networks, ports) && free;
    if (!free) return "a port is taken twice on " + node.name;
  }
  if (used != state.used_on(node.id)) return "what is used on " + node.name + " is not what is counted";
  const auto dimension = core::model::over(used, core::model::capacity(node));
  return dimension.empty() ? "" : node.name + " is over its " + std::string(dimension);
}

// No two live allocations of a job have the same name. A canary has the name of the allocation that it may
// replace. Once it is promoted, only an allocation of an older version may still have this name.
std::string check_names(const core::model::Job& job, const core::model::StateView& state) {
  std::set<core::AllocId> promoted;
  for (const auto& deployment : state.deployments_of(core::model::key(job)))
    for (const auto& [name, group] : deployment->groups)
      if (group.promoted) promoted.insert(group.placed_canaries.begin(), group.placed_canaries.end());
  auto allocs = state.allocs_of(core::model::key(job));
  std::stable_sort(allocs.begin(), allocs.end(),
                   [](const auto& x, const auto& y) { return x->job_version < y->job_version; });
  std::map<std::pair<std::string, core::NodeId>, std::uint64_t> bearers;  // the newest version with each name
  for (const auto& alloc : allocs) {
    if (alloc->terminal() || alloc->is_canary()) continue;
    const auto [before, first] = bearers.try_emplace(
        {alloc->name, job.everywhere() ? alloc->node_id : core::NodeId{}}, alloc->job_version);
    if (!first && (before->second == alloc->job_version || !promoted.contains(alloc->id)))
      return "two live allocations are called " + alloc->name;
    before->second = alloc->job_version;
  }
  return "";
}

// A job has at most one active deployment, and that has no more canaries than configured. Until the canaries
// are promoted, no other allocations of the new version are placed. Exceptions are allocations that existed
// before and are updated in place, replacements of lost ones, and those of system jobs on further nodes.
std::string check_deployments(const core::model::Job& job, const core::model::StateView& state) {
  std::size_t active = 0;
  for (const auto& deployment : state.deployments_of(core::model::key(job))) {
    if (!deployment->active()) continue;
    if (++active > 1) return job.id.text + " has two deployments at a time";
    std::map<std::string, std::int64_t> canaries;
    for (const auto& alloc : state.allocs_of(core::model::key(job))) {
      if (alloc->terminal() || *alloc->deployment_id != deployment->id) continue;
      const auto group = deployment->groups.find(alloc->task_group);
      if (group == deployment->groups.end() || !group->second.awaits_promotion()) continue;
      const auto before = state.alloc(alloc->previous_allocation);
      const bool was_there =
          alloc->create_index < deployment->create_index ||
          (before ? before->desired_description != core::model::desired::kUpdating : job.everywhere());
      if (alloc->is_canary() && ++canaries[alloc->task_group] > group->second.desired_canaries)
        return job.id.text + " has too many canaries";
      if (!alloc->is_canary() && !was_there) return alloc->name + " follows a canary that was not promoted";
    }
  }
  return "";
}

// Launches follow the schedule without gaps, unless so many were missed at once that only the last one was
// made up for.
std::string check_launches(const core::model::Job& job, const core::model::StateView& state) {
  std::set<core::WallTime> launches;
  state.each_job([&](const auto& child) {
    if (child->parent_id == job.id.text)
      launches.insert({std::stoll(child->id.text.substr(child->id.text.rfind('-') + 1)) * 1'000'000'000});
  });
  const core::WallTime* before = nullptr;
  for (const auto& launch : launches) {
    const auto next = before != nullptr ? core::model::next_launch(job, *before) : std::nullopt;
    if (next && *next != launch && launch - *before < (*next - *before) * core::leader::kMadeUpFor)
      return job.id.text + " was launched at " + core::format_rfc3339(*before) + " and then at " +
             core::format_rfc3339(launch);
    before = &launch;
  }
  return "";
}

// Every node that accepts work runs the job.
std::string check_everywhere(const core::model::Job& job, const core::model::StateView& state) {
  std::set<core::NodeId> live;
  for (const auto& alloc : state.allocs_of(core::model::key(job)))
    if (!alloc->terminal()) live.insert(alloc->node_id);
  if (job.stop) return live.empty() ? "" : job.id.text + " is stopped and still runs";
  std::string breach;
  state.each_node([&](const auto& node) {
    if (node->takes_work() && !live.contains(node->id))
      breach = job.id.text + " is not on " + node->name + " and nothing waits";
  });
  return breach;
}

// If a deployment fails before its canaries are promoted, nothing more of its version is placed: the job
// waits for a new version.
bool is_given_up(const core::model::Job& job, const core::model::StateView& state) {
  const auto deployments = state.deployments_of(core::model::key(job));
  return std::any_of(deployments.begin(), deployments.end(), [&job](const auto& deployment) {
    const auto& groups = deployment->groups;
    return is_of(*deployment, job) && deployment->status == core::model::DeploymentStatus::failed &&
           std::any_of(groups.begin(), groups.end(),
                       [](const auto& one) { return one.second.awaits_promotion(); });
  });
}

bool waits_for_capacity(const core::model::Job& job, const core::model::StateView& state) {
  for (const auto& eval : state.evals_of(core::model::key(job)))
    if (!eval->terminal()) return true;
  return false;
}

}  // namespace

std::string check_acknowledged(const core::model::StateView& state, const Workload& told) {
  for (const auto& [id, known] : told.jobs()) {
    const auto job = state.job({"default", id});
    if (!job) return "acknowledged job " + id.text + " is gone";
    if (job->job_modify_index > known.index) continue;  // changed later, by a write whose answer was lost
    if (job->stop != known.stopped)
      return std::string("acknowledged ") + (known.stopped ? "stop" : "registration") + " of " + id.text +
             " is lost";
  }
  for (const auto& id : told.nodes())
    if (!state.node(id)) return "acknowledged node " + id.text + " is gone";
  return "";
}

std::string check_placements(const core::model::StateView& state) {
  std::string breach;
  state.each_node([&](const auto& node) {
    if (breach.empty()) breach = check_node(*node, state);
  });
  state.each_job([&](const auto& job) {
    if (breach.empty()) breach = check_names(*job, state);
    if (breach.empty()) breach = check_deployments(*job, state);
  });
  return breach;
}

std::string check_converged(const core::model::StateView& state) {
  std::string breach;
  state.each_eval([&](const auto& eval) {
    if (breach.empty() && eval->status == core::model::EvalStatus::pending &&
        eval->wait == core::Duration::zero() && !eval->wait_until.at.set())
      breach = "evaluation " + eval->id.text + " of " + eval->job_id.text + " is still pending";
    if (breach.empty() && eval->status == core::model::EvalStatus::blocked &&
        core::sched::may_go_on(state, *eval))
      breach = eval->job_id.text + " waits for jobs that are as far";
  });
  state.each_job([&](const auto& job) {
    if (!breach.empty()) return;
    if (job->starts_others()) return void(breach = check_launches(*job, state));
    if (job->everywhere())
      return void(breach = waits_for_capacity(*job, state) ? "" : check_everywhere(*job, state));
    std::int64_t live = 0, done = 0;
    for (const auto& alloc : state.allocs_of(core::model::key(*job))) {
      if (!alloc->terminal()) ++live;
      if (alloc->client_status == core::model::ClientStatus::complete) ++done;
    }
    const auto wanted = job->stop ? 0 : *job->groups[0].count;
    if (live > wanted)
      breach = job->id.text + " has " + std::to_string(live) + " live allocations, wants " +
               std::to_string(wanted);
    else if (live < wanted && job->type == "service" && !waits_for_capacity(*job, state) &&
             !is_given_up(*job, state))
      breach = job->id.text + " has " + std::to_string(live) + " of " + std::to_string(wanted) +
               " allocations and nothing waits";
  });
  return breach;
}

namespace {

// The log's digest stands in for a random number: the check must not draw from the history's generators.
core::Result<std::string> compare_past(const Node& node, const std::vector<core::raft::Entry>& entries) {
  const auto disk = node.disk().after_kill();
  const SqliteMount mount(node.name(), *disk);
  const auto last = entries.back().id.index;
  TRY(const auto past, store::history::Past::open(*disk, {.directory = node.name(), .last = last}));
  for (;;) {
    TRY(past->look(last));
    const auto begin = past->shelf().begin().value;
    const core::Index index{begin + core::checksum(entries.back().digest.view()) % (last.value - begin + 1)};
    const auto replica = past->state_at(index, [] { return false; });
    if (!replica.ok() && replica.error().code == core::Errc::timeout) continue;  // a snapshot is damaged
    if (!replica.ok()) return replica.error();
    TRY(const auto found, (*replica)->machine().digest());
    TRY(auto stopped, store::state::StateMachine::open(":memory:"));
    TRY(stopped.apply(std::span(entries).first(index.value)));
    TRY(const auto expected, stopped.digest());
    return found == expected ? "" : "its state at entry " + to_string(index) + " is not what it was";
  }
}

}  // namespace

std::string check_past(const Cluster& cluster, const Ledger& ledger) {
  if (ledger.entries().empty()) return "";
  const auto& node = *cluster.nodes()[ledger.entries().size() % cluster.nodes().size()];
  const auto wrong = compare_past(node, ledger.entries());
  if (wrong.ok() && wrong->empty()) return "";
  return "the past of " + node.name() + ": " + (wrong.ok() ? *wrong : wrong.error().detail);
}

std::string check_replay(const Cluster& cluster, const Ledger& ledger) {
  auto fresh = store::state::StateMachine::open(":memory:");
  if (!fresh.ok()) return fresh.error().detail;
  if (const auto applied = fresh->apply(ledger.entries()); !applied.ok())
    return "replay failed: " + applied.error().detail;
  const auto replayed = fresh->digest();
  if (!replayed.ok()) return "the replayed state has no digest";
  for (const auto& node : cluster.nodes()) {
    const auto applied = node->machine().applied();
    if (applied != fresh->applied())
      return node->name() + " has applied entry " + std::to_string(applied.index.value) + " of " +
             std::to_string(fresh->applied().index.value) + ", its log ends at " +
             std::to_string(node->server().status().last.index.value);
    const auto digest = node->machine().digest();
    if (!digest.ok()) return node->name() + ": the state has no digest: " + digest.error().detail;
    if (*digest != *replayed) return "a replay of the log gives another state than " + node->name() + " has";
  }
  return "";
}

}  // namespace sim
