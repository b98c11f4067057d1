// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/checks/checkers.h"

#include <set>

#include "core/leader/deployments.h"
#include "core/model/settings/epochs.h"
#include "core/sched/reconcile/awaited.h"
#include "store/history/past.h"
#include "tests/sim/checks/disk_checkers.h"
#include "tests/sim/checks/job_checkers.h"
#include "tests/sim/checks/move_checkers.h"
#include "tests/sim/checks/order_checkers.h"
#include "tests/sim/jobs.h"
#include "tests/support/same_lists.h"

namespace sim {
namespace {

using core::model::AllocPtr;

// A new leader would find nothing to do for any deployment. A jump of the clock wakes no timer, so only
// deadlines count that are shorter than the time after the faults.
std::string check_deployments_watched(const core::model::StateView& state, core::WallTime now) {
  core::leader::Deployments successor;
  successor.rebuild(state);
  const auto step = successor.advance(state, {}, now);
  auto due = step.evaluate;
  due.insert(due.end(), step.promote.begin(), step.promote.end());
  for (const auto& failure : step.fail)
    if (state.deployment(failure.deployment)->groups.begin()->second.progress_deadline <=
        kShortProgressDeadline)
      due.push_back(failure.deployment);
  return due.empty() ? ""
                     : "the leader has forgotten the deployment of " + state.deployment(due[0])->job_id.text;
}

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
    bool free = take_ports(alloc->shared->networks, ports);
    for (const auto& [task, resources] : *alloc->task_resources)
      free = take_ports(resources.networks, ports) && free;
    if (!free) return "a port is taken twice on " + node.name;
  }
  if (used != state.used_on(node.id)) return "what is used on " + node.name + " is not what is counted";
  const auto dimension = core::model::over(used, core::model::capacity(node));
  return dimension.empty() ? "" : node.name + " is over its " + std::string(dimension);
}

}  // namespace

std::string check_acknowledged(const core::model::StateView& state, const Workload& told) {
  const auto restored = core::model::Epochs::of(state).current();  // what was written before it may be gone
  for (const auto& [id, known] : told.jobs()) {
    if (known.registered < restored) continue;
    const auto job = state.job({"default", id});
    if (!job && known.may_be_gone()) continue;
    if (!job) return "acknowledged job " + id.text + " is gone";
    if (job->create_index < known.purged && known.purged > restored)
      return "acknowledged purge of " + id.text + " is lost";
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
    if (breach.empty()) breach = check_job(*job, state);
  });
  for (const auto check : {check_preemptions, check_moves, check_held})
    if (breach.empty()) breach = check(state);
  return breach;
}

std::string check_converged(const core::model::StateView& state, core::WallTime now) {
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
    if (breach.empty()) breach = check_job_converged(*job, state, now);
  });
  return breach.empty() ? check_deployments_watched(state, now) : breach;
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
    const auto begin = past->archive().begin().value;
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

std::string summaries_of(const core::model::StateView& state) {
  std::string out;
  state.each_job([&](const auto& job) {
    const auto summary = state.summary(core::model::key(*job));
    out += summary ? core::to_json(*summary) : "none";
  });
  return out;
}

// REQUIRES: the database has all that is applied.
std::string compare_lists(Node& node) {
  auto db = store::state::open_reader(node.name() + "/state.db");
  if (!db.ok()) return db.error().detail;
  const auto view = node.machine().view();
  for (auto& query : test::list_queries(*view, 4)) {
    query.per_page = 20;
    if (auto difference = test::list_difference(*view, *db, std::move(query), 3); !difference.empty())
      return node.name() + " has two answers to " + difference;
  }
  return "";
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
    if (summaries_of(*node->machine().view()) != summaries_of(*fresh->view()))
      return "a replay of the log gives other summaries than " + node->name() + " has in memory";
  }
  if (ledger.entries().size() % 2 == 0)
    if (auto breach = check_allocs_on_disk(ledger.entries()); !breach.empty()) return breach;
  return compare_lists(*cluster.nodes()[ledger.entries().size() % cluster.nodes().size()]);
}

}  // namespace sim
