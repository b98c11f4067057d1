// SPDX-License-Identifier: MPL-2.0
// The leader's duties that follow the state. A duty of the kernel is one member of Duties, and one row here.
#include <algorithm>

#include "core/model/node/last_drain.h"
#include "core/procedures/adapters.h"
#include "core/server/duties/usual.h"

namespace core::server {

namespace {

constexpr Duration kJudgingPause = 250ms;

// The details of a drain's event replace those of the events before, so the operator's are repeated.
model::Event end_drain(State& s, const NodeId& node, const std::string& left_behind) {
  model::NodeDrainChanged event{.node = node,
                                .drain = std::nullopt,
                                .mark_eligible = false,
                                .event = "Node drain complete",
                                .evals = {}};
  if (left_behind.empty()) {
    LOG(s.log, info, "node drain complete", {"node_id", node});
    return event;
  }
  LOG(s.log, warn, "node drain ended before its hand-over", {"node_id", node}, {"left_behind", left_behind});
  if (const auto last = model::last_drain(s.view->node(node)->events)) event.meta = last->meta;
  event.meta[model::kLeftBehind] = left_behind;
  return event;
}

void advance_drains(State& s, Output&) {
  auto step = s.duties->drainer.advance(*s.view, s.now, s.wall);
  auto context = setting(s);
  Events events;
  if (!step.migrate.empty()) {
    std::map<model::JobKey, model::JobPtr> jobs;
    for (const auto& [id, transition] : step.migrate)
      if (const auto alloc = s.view->alloc(id)) jobs.emplace(alloc->job_key(), alloc->job);
    model::AllocTransitionsSet event{.allocs = std::move(step.migrate), .evals = {}};
    for (const auto& [key, job] : jobs)
      event.evals.push_back(make_eval(*job, model::trigger::kNodeDrain, context));
    events.emplace_back(std::move(event));
  }
  for (const auto& node : step.done) events.push_back(end_drain(s, node, step.left_behind[node]));
  propose_for(s, s.duties->drainer, std::move(events));
}

model::DeploymentStatusSet failure_of(const leader::Deployments::Failure& failure) {
  return {.deployment = failure.deployment,
          .status = model::DeploymentStatus::failed,
          .description = failure.why,
          .revert = failure.revert,
          .evals = {}};
}

// Each step of a deployment comes with a new evaluation of its job.
void advance_deployments(State& s, Output&) {
  auto step = s.duties->deployments.advance(*s.view, s.now, s.wall);
  auto context = setting(s);
  const auto evals_of = [&](const DeploymentId& id) {
    std::vector<model::Evaluation> out;
    const auto deployment = s.view->deployment(id);
    const auto job = deployment ? s.view->job(deployment->job_key()) : nullptr;
    if (!job) return out;
    out.push_back(make_eval(*job, model::trigger::kDeploymentWatcher, context));
    out.back().deployment_id = id;
    return out;
  };
  Events events;
  model::EvalsUpdated evaluated;
  for (const auto& id : step.evaluate)
    for (auto& eval : evals_of(id)) evaluated.evals.push_back(std::move(eval));
  if (!evaluated.evals.empty()) events.emplace_back(std::move(evaluated));
  for (auto& [id, allocs] : step.reschedule)
    events.emplace_back(model::AllocTransitionsSet{.allocs = std::move(allocs), .evals = evals_of(id)});
  for (const auto& id : step.promote) {
    LOG(s.log, info, "promoting a deployment automatically", {"deployment_id", id});
    events.emplace_back(model::DeploymentPromoted{.deployment = id, .groups = {}, .evals = evals_of(id)});
  }
  for (const auto& failure : step.fail) {
    LOG(s.log, warn, "deployment failed", {"deployment_id", failure.deployment}, {"reason", failure.why});
    auto event = failure_of(failure);
    event.evals = evals_of(failure.deployment);
    events.emplace_back(std::move(event));
  }
  propose_for(s, s.duties->deployments, std::move(events));
}

void launch_periodic(State& s, Output&) {
  auto context = setting(s);
  Events events;
  for (const auto& due : s.duties->launches.take_due(s.now, s.wall))
    if (const auto job = s.view->job(due.job))
      events.emplace_back(make_launch(*job, due.planned, false, context));
  propose_for(s, s.duties->launches, std::move(events));
}

void release_csi_claims(State& s, Output&) {
  model::CsiVolumesChanged event;
  event.released = s.duties->csi_claims.take_due(*s.view, s.now, s.wall);
  if (!event.released.empty()) propose_for(s, s.duties->csi_claims, std::optional(std::move(event)));
}

// No driver waits for the ticket 0.
void advance_procedures(State& s, Output& out) {
  auto& runner = s.duties->procedures;
  if (runner.next_deadline().value_or(Instant::max()) > s.now) return;
  auto context = setting(s);
  auto actions = runner.advance(s.raft.status(), context, s.now);
  propose_for(s, runner, std::move(actions.proposals));
  if (actions.take_vote) {
    LOG(s.log, info, "removing a server from the Raft configuration", {"id", *actions.take_vote});
    step_raft(s, raft::PeerChangeAsked{raft::RemovePeer{*actions.take_vote}, 0}, out);
  }
  if (actions.hand_over) {
    LOG(s.log, info, "a procedure needs this server: handing over the leadership");
    step_raft(s, raft::TransferAsked{std::nullopt, 0}, out);
  }
}

void end_variable_locks(State& s, Output&) {
  propose_for(s, s.duties->variable_locks, s.duties->variable_locks.take_due(*s.view, s.now));
}

std::optional<Instant> next_health(const State& s) {
  const auto next = s.duties->health.next_deadline();
  return next ? std::max(*next, s.duties->judging_paused_until) : next;
}

// At most one slice of the jobs in a turn of the loop, and few while a server is behind.
void advance_health(State& s, Output&) {
  if (s.duties->health.next_deadline().value_or(Instant::max()) <= s.now) {
    if (!s.woke || s.now < s.duties->judging_paused_until) return;
    if (s.pressure.behind(s.now, 1s)) s.duties->judging_paused_until = s.now + kJudgingPause;
  }
  propose_for(s, s.duties->health, s.duties->health.advance(*s.view, s.now, s.wall, s.duties->problems));
}

void advance_problems(State& s, Output&) { propose_for(s, s.duties->problems, find_problems(s)); }

void rebuild_problems(State& s) {
  s.duties->problems.rebuild(*s.view, s.now, s.wall);
  each_row(&Feature::server, &FeatureTable::problems, [&](const ProblemSource& source) {
    if (source.is_in_use != nullptr && source.is_in_use(*s.view))
      s.duties->problems.look_at(source.part, s.now);
  });
}

void on_problem_change(State& s, const model::Change& change) {
  s.duties->problems.on_change(change, s.now, s.wall);
  if (const auto* record = model::record_in(change);
      record != nullptr && procedures::may_have_procedures(*record))
    s.duties->problems.look_at(leader::ProblemTracker::Part::volumes, s.now + kChangesGathered);
}

constexpr Duty kProcedureDuty = Usual<&Duties::procedures>::with(advance_procedures);
constexpr Duty kJobDuties[] = {
    Usual<&Duties::variable_locks>::with(end_variable_locks),
    {[](State& s) { s.duties->drainer.rebuild(*s.view); },
     [](State& s, const model::Change& change) { s.duties->drainer.on_change(change); }, advance_drains,
     Usual<&Duties::drainer>::next},
    {[](State& s) { s.duties->deployments.rebuild(*s.view); },
     [](State& s, const model::Change& change) { s.duties->deployments.on_change(change); },
     advance_deployments, Usual<&Duties::deployments>::next},
    {[](State& s) { s.duties->launches.rebuild(*s.view, s.wall); },
     [](State& s, const model::Change& change) { s.duties->launches.on_change(change, s.wall); },
     launch_periodic, [](const State& s) { return s.duties->launches.next_deadline(s.now, s.wall); }}};
constexpr Duty kHealthDuties[] = {
    {Usual<&Duties::health>::rebuild, Usual<&Duties::health>::on_change, advance_health, next_health},
    {rebuild_problems, on_problem_change, advance_problems, Usual<&Duties::problems>::next},
    {Usual<&Duties::csi_claims>::rebuild, on_csi_change, release_csi_claims,
     Usual<&Duties::csi_claims>::next}};
constexpr Duty kRollCallDuty{Usual<&Duties::roll_call>::rebuild, ignore_change,
                             Usual<&Duties::roll_call>::advance, Usual<&Duties::roll_call>::next};

std::vector<Duty> list_duties() {
  std::vector<Duty> out{kProcedureDuty};
  const auto add_of_features = [&](Duty::Order order) {
    each_row(&Feature::server, &FeatureTable::duties, [&](const Duty& duty) {
      if (duty.order == order) out.push_back(duty);
    });
  };
  add_of_features(Duty::Order::first);
  std::ranges::copy(kJobDuties, std::back_inserter(out));
  add_of_features(Duty::Order::before_health);
  std::ranges::copy(kHealthDuties, std::back_inserter(out));
  add_of_features(Duty::Order::last);
  out.push_back(kRollCallDuty);
  return out;
}

}  // namespace

std::span<const Duty> all_duties() {
  static const auto all = list_duties();
  return all;
}

}  // namespace core::server
