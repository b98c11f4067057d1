// SPDX-License-Identifier: MPL-2.0
// A leader's duties: built from the state at election, dropped with leadership, carried out when due.
#include <algorithm>

#include "core/model/alloc/absence.h"
#include "core/model/node/last_drain.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/state.h"

namespace core::server {
namespace {

// Evaluations that ran out of plan attempts are tried again this often.
constexpr Duration kRetryMaxPlans = 60s;
// A node that could not be marked down is tried again after this.
constexpr Duration kRetryExpired = 5s;
// Likewise a feature level that did not come into force.
constexpr Duration kRetryRaise = 5s;
// How long until a failed evaluation is tried again, spread so that many failures do not return at once.
constexpr Duration kFollowUpWait = 1min, kFollowUpSpread = 5min;

leader::GcConfig gc_config(const Config& config) {
  return {.eval_threshold = config.eval_gc_threshold,
          .batch_eval_threshold = config.batch_eval_gc_threshold,
          .job_threshold = config.job_gc_threshold,
          .node_threshold = config.node_gc_threshold,
          .deployment_threshold = config.deployment_gc_threshold,
          .interval = config.gc_interval};
}

// How much longer a node without heartbeats may still reconnect with allocations that are not lost yet.
Duration time_to_return(const State& s, const model::Node& node) {
  const bool away = node.status == model::NodeStatus::disconnected;
  const auto since = away ? node.status_updated_at : s.wall;
  Duration longest{};
  for (const auto& alloc : s.view->pick_on(node.id, model::is_live))
    if (model::may_return(*alloc))
      longest = std::max(longest, since + model::absence(*alloc).lost_after - s.wall);
  return longest;
}

void mark_down(State& s, const std::vector<NodeId>& late) {
  model::NodeStatusChanged event;
  auto context = setting(s);
  for (const auto& id : late) {
    const auto node = s.view->node(id);
    if (!node || node->status == model::NodeStatus::down) {
      s.duties->heartbeats.forget(id);
      continue;
    }
    const auto left = time_to_return(s, *node);
    const bool known = node->status == model::NodeStatus::disconnected;
    if (known && left > Duration::zero()) {
      s.duties->heartbeats.look_again(id, s.now + left);
      continue;
    }
    if (!known) LOG(s.log, warn, "node missed its heartbeat", {"node_id", id});
    event.nodes.push_back(
        {.node = id,
         .status = left > Duration::zero() ? model::NodeStatus::disconnected : model::NodeStatus::down,
         .description = "",
         .event = known ? "Node did not come back in time" : "Node heartbeat missed"});
    for (auto& eval : make_node_evals(id, node->modify_index, model::trigger::kNodeUpdate, context))
      event.evals.push_back(std::move(eval));
  }
  if (!event.nodes.empty()) propose(s, std::move(event));
}

// The evaluation that tries again, later, what the failed one could not schedule.
model::Evaluation follow_up(const model::Evaluation& failed, State& s) {
  model::Evaluation eval;
  eval.id = EvalId{make_uuid_after(failed.id.text, s.rng)};
  eval.ns = failed.ns;
  eval.priority = failed.priority;
  eval.type = failed.type;
  eval.triggered_by = model::trigger::kFailedFollowUp;
  eval.job_id = failed.job_id;
  eval.job_modify_index = failed.job_modify_index;
  eval.wait = kFollowUpWait + s.rng.jitter(kFollowUpSpread);
  eval.previous_eval = failed.id;
  eval.create_time = eval.modify_time = s.wall;
  return eval;
}

void give_up_failed(State& s) {
  model::EvalsUpdated event;
  for (const auto& failed : s.duties->broker.take_failed(s.now)) {
    if (failed->type == model::core_job::kType) {  // not in the state; the next one comes an interval later
      s.duties->broker.remove(failed->id);
      continue;
    }
    auto eval = *failed;
    eval.status = model::EvalStatus::failed;
    eval.status_description =
        "evaluation reached delivery limit (" + std::to_string(leader::kDeliveries) + ")";
    auto next = follow_up(eval, s);
    eval.next_eval = next.id;
    event.evals.push_back(std::move(eval));
    event.evals.push_back(std::move(next));
  }
  if (!event.evals.empty()) propose(s, std::move(event));
}

void cancel_superseded(State& s) {
  model::EvalsUpdated event;
  for (const auto& superseded : s.duties->broker.take_superseded(s.now)) {
    auto eval = *superseded;
    eval.status = model::EvalStatus::canceled;
    eval.status_description = "canceled after more recent eval was processed";
    event.evals.push_back(std::move(eval));
  }
  if (!event.evals.empty()) propose(s, std::move(event));
}

void cancel_duplicates(State& s) {
  model::EvalsUpdated event;
  for (const auto& duplicate : s.duties->blocked.take_duplicates()) {
    auto eval = *duplicate;
    eval.status = model::EvalStatus::canceled;
    eval.status_description = "existing blocked evaluation exists for job \"" + eval.job_id.text + "\"";
    event.evals.push_back(std::move(eval));
  }
  if (!event.evals.empty()) propose(s, std::move(event));
}

// The details of a drain's event replace those of the events before, so the operator's are repeated.
void end_drain(State& s, const NodeId& node, const std::string& left_behind) {
  model::NodeDrainChanged event{.node = node,
                                .drain = std::nullopt,
                                .mark_eligible = false,
                                .event = "Node drain complete",
                                .evals = {}};
  if (left_behind.empty()) {
    LOG(s.log, info, "node drain complete", {"node_id", node});
    return propose(s, std::move(event));
  }
  LOG(s.log, warn, "node drain ended before its hand-over", {"node_id", node}, {"left_behind", left_behind});
  if (model::cluster_level(*s.view) >= kLevel2) {
    if (const auto last = model::last_drain(s.view->node(node)->events)) event.meta = last->meta;
    event.meta[model::kLeftBehind] = left_behind;
  }
  propose(s, std::move(event));
}

void advance_drains(State& s) {
  auto step = s.duties->drainer.advance(*s.view, s.now, s.wall);
  auto context = setting(s);
  if (!step.migrate.empty()) {
    std::map<model::JobKey, model::JobPtr> jobs;
    for (const auto& [id, transition] : step.migrate)
      if (const auto alloc = s.view->alloc(id)) jobs.emplace(alloc->job_key(), alloc->job);
    model::AllocTransitionsSet event{.allocs = std::move(step.migrate), .evals = {}};
    for (const auto& [key, job] : jobs)
      event.evals.push_back(make_eval(*job, model::trigger::kNodeDrain, context));
    propose(s, std::move(event));
  }
  for (const auto& node : step.done) end_drain(s, node, step.left_behind[node]);
}

void advance_volume_moves(State& s) {
  auto context = setting(s);
  for (auto& step : s.duties->volume_moves.advance(context, s.now)) propose(s, std::move(step));
}

model::DeploymentStatusSet failure_of(const leader::Deployments::Failure& failure) {
  return {.deployment = failure.deployment,
          .status = model::DeploymentStatus::failed,
          .description = failure.why,
          .revert = failure.revert,
          .evals = {}};
}

// Each step of a deployment comes with a new evaluation of its job.
void advance_deployments(State& s) {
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
  model::EvalsUpdated evaluated;
  for (const auto& id : step.evaluate)
    for (auto& eval : evals_of(id)) evaluated.evals.push_back(std::move(eval));
  if (!evaluated.evals.empty()) propose(s, std::move(evaluated));
  for (auto& [id, allocs] : step.reschedule)
    propose(s, model::AllocTransitionsSet{.allocs = std::move(allocs), .evals = evals_of(id)});
  for (const auto& id : step.promote) {
    LOG(s.log, info, "promoting a deployment automatically", {"deployment_id", id});
    propose(s, model::DeploymentPromoted{.deployment = id, .groups = {}, .evals = evals_of(id)});
  }
  for (const auto& failure : step.fail) {
    LOG(s.log, warn, "deployment failed", {"deployment_id", failure.deployment}, {"reason", failure.why});
    auto event = failure_of(failure);
    event.evals = evals_of(failure.deployment);
    propose(s, std::move(event));
  }
}

void enqueue_collection(State& s, const std::string& kind) {
  model::Evaluation eval;
  eval.id = EvalId{make_uuid(s.rng)};
  eval.type = model::core_job::kType;
  eval.priority = model::kPriorityCore;
  eval.triggered_by = model::trigger::kScheduled;
  eval.job_id = JobId{kind};
  eval.create_index = eval.modify_index = s.view->index();
  s.duties->broker.enqueue(std::make_shared<const model::Evaluation>(std::move(eval)), s.now, s.wall);
}

void launch_periodic(State& s) {
  auto context = setting(s);
  for (const auto& due : s.duties->launches.take_due(s.now, s.wall))
    if (const auto job = s.view->job(due.job)) propose(s, make_launch(*job, due.planned, false, context));
}

void release_csi_claims(State& s) {
  model::CsiVolumesChanged event;
  event.released = s.duties->csi_claims.take_due(*s.view, s.now, s.wall);
  if (!event.released.empty()) propose(s, std::move(event));
}

void address_names(State& s) {
  auto& addresses = s.duties->name_addresses;
  const bool starved = addresses.starved() > 0;
  auto event = addresses.advance(s.names, s.now);
  if (!starved && addresses.starved() > 0)
    LOG(s.log, error, "the cluster network has no free address for the names of new groups and services");
  if (!event.records.empty() || !event.removed.empty()) propose(s, std::move(event));
}

void advance_ingress(State& s) {
  if (!s.duties->ingress.due(s.now)) return;
  auto context = setting(s);
  for (auto& event : s.duties->ingress.advance(context, s.log, s.now)) propose(s, std::move(event));
}

void raise_level(State& s) {
  const auto level = s.levels.raise();
  if (!level || s.now < s.duties->raise_level_at) return;
  s.duties->raise_level_at = s.now + kRetryRaise;
  LOG(s.log, info, "all servers have a higher feature level: it comes into force", {"level", *level});
  propose(s, model::RecordsChanged{.only_if = {}, .records = {model::level_record(*level)}, .removed = {}});
}

void plan_rebalance(State& s) {
  const auto interval = s.config.rebalance.interval;
  if (interval > Duration::zero()) s.duties->rebalance_at = s.now + interval;
}

void begin_duties(State& s) {
  s.duties.emplace(Duties{.broker = leader::EvalBroker(s.rng.fork()),
                          .blocked = {},
                          .plans = {},
                          .check = {},
                          .heartbeats = leader::HeartbeatTracker(heartbeat_config(s.config), s.rng.fork()),
                          .drainer = {},
                          .deployments = {},
                          .health = {},
                          .launches = {},
                          .csi_claims = leader::CsiClaims(s.config.csi_claim_gc_threshold),
                          .variable_locks = {},
                          .turns = leader::Turns(s.now),
                          .gc = leader::GcSchedule(gc_config(s.config), s.now),
                          .busy_workers = {},
                          .again = {},
                          .retry_max_plans_at = s.now + kRetryMaxPlans});
  plan_rebalance(s);
  auto& duties = *s.duties;
  duties.broker.refuse(s.schedulers_missing);
  s.view->each_eval([&](const model::EvalPtr& eval) {
    if (eval->status == model::EvalStatus::pending) duties.broker.enqueue(eval, s.now, s.wall);
    if (eval->status == model::EvalStatus::blocked) keep_blocked(s, eval);
  });
  duties.heartbeats.expect(expected_nodes(*s.view, s.config.restore_heartbeat_ttl, s.wall), s.now);
  update_suspects(s);
  duties.drainer.rebuild(*s.view);
  duties.deployments.rebuild(*s.view);
  duties.health.rebuild(*s.view, s.now);
  duties.problems.rebuild(*s.view, s.now, s.wall);
  duties.began = s.now;
  duties.removals.rebuild(*s.view, s.now);
  duties.volume_backups.rebuild(*s.view, s.now);
  duties.images.rebuild(*s.view, s.now);
  duties.subnets.rebuild(*s.view, s.config.network_range, s.now);
  duties.ingress.rebuild(*s.view, s.now);
  duties.volume_moves.rebuild(*s.view, s.now);
  duties.launches.rebuild(*s.view, s.wall);
  duties.csi_claims.rebuild(*s.view, s.now);
  duties.variable_locks.rebuild(*s.view, s.now);
  duties.roll_call.rebuild(*s.view, s.now);
  duties.name_addresses.rebuild(s.names, *s.view, s.now);
  s.alerts.rebuild();
}

}  // namespace

leader::HeartbeatConfig heartbeat_config(const Config& config) {
  return {.min_ttl = config.min_heartbeat_ttl,
          .max_per_second = config.max_heartbeats_per_second,
          .grace = config.heartbeat_grace,
          .failover_ttl = config.failover_heartbeat_ttl};
}

void take_up_duties(State& s) {
  LOG(s.log, info, "cluster leadership acquired", {"term", *s.elected});
  begin_duties(s);
  if (s.loading) s.loading->pass_on(s.duties->heartbeats, s.now);
  if (s.cluster_created) return;
  if (s.levels.raise()) s.duties->raise_level_at = s.now + kRetryRaise;
  propose(s, model::ClusterCreated{.cluster_id = make_uuid(s.rng),
                                   .region = s.config.region,
                                   .scheduler = s.config.scheduler,
                                   .level = s.levels.raise()});
}

void renew_duties(State& s) {
  ASSERT(s.proposals.in_flight() == 0);  // no proposal of the old duties is in flight
  s.proposals.take_settled();
  s.proposals.take_refused();
  begin_duties(s);
}

void drop_duties(State& s, Output& out) {
  s.proposals.abandon(out.replies);
  s.restoring = false;
  if (!s.duties) return;
  LOG(s.log, info, "cluster leadership lost");
  s.duties.reset();
  for (const auto ticket : s.reads.take_all()) out.woken.push_back(ticket);
}

void update_suspects(State& s) {
  if (s.loading && !s.duties) s.loading->on_failed_servers(s.failed_servers);
  if (!s.duties) return;
  auto suspects = find_suspects(*s.view, s.failed_servers);
  s.duties->heartbeats.suspect(std::move(suspects.nodes), std::move(suspects.unhurried));
}

void welcome_back(State& s, const std::set<NodeId>& nodes) {
  model::NodeStatusChanged event;
  auto context = setting(s);
  for (const auto& id : nodes) {
    const auto node = s.view->node(id);
    if (!node || node->status != model::NodeStatus::initializing ||
        node->status_description != model::kAwaitsReports ||
        model::awaits_reports(s.view->pick_on(id, model::is_live)))
      continue;
    event.nodes.push_back({.node = id,
                           .status = model::NodeStatus::ready,
                           .description = "",
                           .event = "Node is back with its allocations"});
    auto then = *node;
    then.status = model::NodeStatus::ready;
    if (!then.takes_work()) continue;
    for (auto& eval : make_arrival_evals(then, node->modify_index, context))
      event.evals.push_back(std::move(eval));
  }
  if (!event.nodes.empty()) propose(s, std::move(event));
}

void advance_duties(State& s) {
  if (!s.duties) return;
  auto& duties = *s.duties;
  raise_level(s);
  duties.broker.advance(s.now, s.wall);
  if (const auto late = duties.heartbeats.take_expired(s.now, kRetryExpired); !late.empty())
    mark_down(s, late);
  if (s.now >= duties.retry_max_plans_at) {
    duties.retry_max_plans_at = s.now + kRetryMaxPlans;
    for (auto& eval : duties.blocked.unblock_max_plans())
      duties.broker.enqueue(std::move(eval), s.now, s.wall);
  }
  for (const auto& kind : duties.gc.take_due(s.now)) enqueue_collection(s, kind);
  if (duties.rebalance_at && s.now >= *duties.rebalance_at) {
    plan_rebalance(s);
    enqueue_collection(s, model::core_job::kRebalance);
  }
  give_up_failed(s);
  cancel_superseded(s);
  cancel_duplicates(s);
  advance_drains(s);
  advance_volume_moves(s);
  advance_deployments(s);
  launch_periodic(s);
  advance_ingress(s);
  for (auto& event : duties.images.advance(*s.view, s.now)) propose(s, std::move(event));
  if (auto next = duties.ca_rotator.advance(*s.view, s.now)) propose(s, std::move(*next));
  auto for_backups = setting(s);
  for (auto& step : duties.volume_backups.advance(for_backups, s.now)) propose(s, std::move(step));
  advance_problems(s);
  release_csi_claims(s);
  address_names(s);
  if (auto peers = duties.subnets.advance(*s.view, s.now)) propose(s, std::move(*peers));
  if (auto called = duties.roll_call.advance(*s.view, s.now)) propose(s, std::move(*called));
  for (auto& ended : duties.variable_locks.take_due(*s.view, s.now)) propose(s, std::move(ended));
}

// No driver waits for the ticket 0.
void advance_removals(State& s, Output& out) {
  if (!s.duties || !s.duties->removals.due(s.now)) return;
  auto context = setting(s);
  auto actions = s.duties->removals.advance(s.raft.status(), context, s.now);
  for (auto& event : actions.events) propose(s, std::move(event));
  if (actions.take_vote) {
    LOG(s.log, info, "removing a server from the Raft configuration", {"id", *actions.take_vote});
    step_raft(s, raft::PeerChangeAsked{raft::RemovePeer{*actions.take_vote}, 0}, out);
  }
  if (actions.hand_over) {
    LOG(s.log, info, "this server is being removed: handing over the leadership");
    step_raft(s, raft::TransferAsked{std::nullopt, 0}, out);
  }
}

std::optional<Instant> next_duty(const State& s) {
  if (!s.duties) return std::nullopt;
  const auto& duties = *s.duties;
  auto next = earlier(duties.broker.next_deadline(), duties.heartbeats.next_deadline());
  next = earlier(next, earlier(next_hand_out(s), duties.rebalance_at));
  next = earlier(next, earlier(duties.health.next_deadline(), duties.roll_call.next_deadline()));
  next = earlier(next, earlier(duties.ca_rotator.next_deadline(), duties.removals.next_deadline()));
  next = earlier(next, earlier(duties.problems.next_deadline(), duties.volume_backups.next_deadline()));
  next = earlier(next, duties.name_addresses.next_deadline());
  next = earlier(next, duties.images.next_deadline());
  next = earlier(next, duties.subnets.next_deadline());
  next = earlier(next, duties.ingress.next_deadline());
  next = earlier(next, duties.volume_moves.next_deadline());
  if (s.levels.raise()) next = earlier(next, duties.raise_level_at);
  next = earlier(next, earlier(duties.drainer.next_deadline(), duties.gc.next_deadline()));
  next = earlier(next, earlier(duties.deployments.next_deadline(), duties.csi_claims.next_deadline()));
  next = earlier(
      next, earlier(duties.launches.next_deadline(s.now, s.wall), duties.variable_locks.next_deadline()));
  return earlier(next, duties.blocked.size() > 0 ? std::optional(duties.retry_max_plans_at) : std::nullopt);
}

}  // namespace core::server
