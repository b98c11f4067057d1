// SPDX-License-Identifier: MPL-2.0
// A leader's duties: built from the state at election, dropped with leadership, carried out when due.
#include <algorithm>

#include "core/model/alloc/absence.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/feature_table.h"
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
    if (event.evals.size() >= leader::kEvalsInWrite) {
      s.duties->heartbeats.look_again(id, s.now + leader::kEvalWritesApart);
      continue;
    }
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
  resume_evals(s);
  duties.heartbeats.expect(expected_nodes(*s.view, s.config.restore_heartbeat_ttl, s.wall), s.now);
  update_suspects(s);
  duties.began = s.now;
  for (const auto& duty : all_duties()) duty.rebuild(s);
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

void advance_duties(State& s, Output& out) {
  if (!s.duties) return;
  auto& duties = *s.duties;
  raise_level(s);
  if (awaits_level(s)) return;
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
  for (const auto& duty : all_duties())
    if (s.duties) duty.advance(s, out);
}

std::optional<Instant> next_duty(const State& s) {
  if (!s.duties) return std::nullopt;
  const auto& duties = *s.duties;
  if (awaits_level(s)) return duties.raise_level_at;
  auto next = earlier(duties.broker.next_deadline(), duties.heartbeats.next_deadline());
  next = earlier(next, earlier(next_hand_out(s), duties.rebalance_at));
  next = earlier(next, duties.gc.next_deadline());
  if (s.levels.raise()) next = earlier(next, duties.raise_level_at);
  for (const auto& duty : all_duties()) next = earlier(next, duty.next_deadline(s));
  return earlier(next, duties.blocked.size() > 0 ? std::optional(duties.retry_max_plans_at) : std::nullopt);
}

}  // namespace core::server
