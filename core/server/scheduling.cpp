// SPDX-License-Identifier: MPL-2.0
// Hands evaluations out to workers, takes their plans back, checks them and proposes them.
//
// A plan that fits as a whole is written together with the evaluation that it finishes. If only a part fits,
// that part is written alone, and the evaluation is scheduled again once the state shows it. After too many
// attempts in a row that place nothing, the evaluation fails and leaves a blocked one behind.
#include <algorithm>
#include <set>
#include <utility>

#include "core/base/limits/load.h"
#include "core/sched/scheduler.h"
#include "core/server/state.h"

namespace core::server {
namespace {

// The least time between two batches. A lone evaluation goes out at once; under load, those that arrive
// within this time go out together, because waking a worker, and then the loop, costs as much as scheduling a
// small job.
constexpr Duration kBatchInterval = 1ms;
// A batch ends when its jobs have this many allocations. Workers do not see each other's plans, so the larger
// their batches are, the more placements go to a node that the other has filled, and are made in vain.
constexpr std::int64_t kBatchAllocs = 8192;
// While a server is behind, batches are small, and each is followed by a pause for its allocations. The pause
// has an end, so that the work of a lost node is replaced even if the overload has none.
constexpr std::int64_t kBatchAllocsWhenBehind = 256;
constexpr Duration kPausePerAlloc = 500us, kPauseLooksApart = 20ms;

void give_up_attempts(State& s, const leader::PendingPlan& pending) {
  const auto eval = s.view->eval(pending.eval);
  if (!eval) return s.duties->broker.remove(pending.eval);
  model::EvalsUpdated event{sched::give_up(*eval, s.view->index(), s.rng, s.wall)};
  propose(s, std::move(event));
}

// Schedules the evaluation again, but not before the state shows what was accepted until now. A plan that is
// only laid over an older state hides its placements if the job has a new version by then, and the scheduler
// would make them twice. Also, it cannot preempt allocations that the state does not have yet: it would be
// refused again.
void try_again(State& s, leader::PendingPlan pending, bool progressed) {
  const auto eval = s.view->eval(pending.eval);
  const auto attempt = progressed ? 0 : pending.attempt + 1;
  if (!eval || attempt >= sched::max_attempts(*eval)) return give_up_attempts(s, pending);
  ScheduleTask task{
      .eval = eval, .token = std::move(pending.token), .seed = s.rng.next(), .attempt = attempt};
  s.duties->again.push_back({std::move(task), s.duties->check.newest()});
}

// An evaluation for each job of which the plan preempts allocations: it looks for another place for them.
void evaluate_preempted(State& s, const model::Plan& plan, std::vector<model::Evaluation>& evals) {
  std::set<model::JobKey> jobs;
  for (const auto& placement : plan.placements)
    for (const auto& id : placement.preempted)
      if (const auto victim = s.view->alloc(id)) jobs.insert(victim->job_key());
  auto context = setting(s);
  for (const auto& key : jobs)
    if (const auto job = s.view->job(key))
      evals.push_back(make_eval(*job, model::trigger::kPreemption, context));
}

void submit(State& s, leader::PendingPlan pending) {
  auto& duties = *s.duties;
  if (!duties.broker.outstanding(pending.eval, pending.token))
    return;  // the lease ran out: another worker has it
  Proposals::LeaseRef lease{.eval = pending.eval, .token = pending.token, .submitted = pending.submitted};
  auto verdict = duties.check.check(std::move(pending.plan), *s.view);
  for (const auto& [node, why] : verdict.refused)
    LOG(s.log, debug, "plan refused for node", {"eval_id", pending.eval}, {"node_id", node}, {"reason", why});
  // The plan was empty, or held only a deployment's success that came too early.
  if (verdict.whole && verdict.accepted.empty())
    return propose(s, model::EvalsUpdated{std::move(pending.evals)}, lease);
  const bool progressed =
      !verdict.accepted.placements.empty() || (verdict.shortened && verdict.refused.empty());
  if (!verdict.accepted.empty()) {
    model::PlansApplied event;
    event.plans.push_back(std::move(verdict.accepted));
    if (verdict.whole) event.evals = std::move(pending.evals);
    evaluate_preempted(s, event.plans.back(), event.evals);
    lease.plan = verdict.ticket;
    propose(s, std::move(event), lease);
  }
  if (!verdict.whole) try_again(s, std::move(pending), progressed);
}

std::vector<ScheduleTask> take_again(Duties& duties) {
  auto& again = duties.again;
  const auto due = std::stable_partition(
      again.begin(), again.end(), [&](const auto& one) { return duties.check.is_in_flight(one.after); });
  std::vector<ScheduleTask> tasks;
  for (auto it = due; it != again.end(); ++it) tasks.push_back(std::move(it->task));
  again.erase(due, again.end());
  return tasks;
}

// No value if there is nothing to move. One that is gone by now makes the others wait for the next round.
std::optional<model::Event> marks_of(State& s, std::vector<AllocId> moves) {
  auto context = setting(s);
  auto prepared = prepare(MoveAllocs{std::move(moves)}, context);
  auto* const write = prepared.ok() ? std::get_if<Write>(&*prepared) : nullptr;
  return write != nullptr ? std::optional(std::move(write->event)) : std::nullopt;
}

void collect(State& s, ScheduleResult& result) {
  for (auto& event : result.collected) propose(s, std::move(event));
  auto marks = marks_of(s, std::move(result.moves));
  if (!marks) return s.duties->broker.remove(result.eval);
  LOG(s.log, info, "allocations move to rebalance the cluster",
      {"count", marks->as<model::AllocTransitionsSet>().allocs.size()});
  // The evaluation keeps its lease until the state shows the marks. Otherwise the next round would not count
  // these moves, and add as many again.
  propose(s, std::move(*marks),
          Proposals::LeaseRef{.eval = result.eval, .token = result.token, .core = true});
}

std::int64_t allocs_wanted(const State& s, const model::Evaluation& eval) {
  std::int64_t count = 0;
  // After a change of one node, a system job has little to place.
  const auto nodes = eval.node_id.empty() ? static_cast<std::int64_t>(s.duties->heartbeats.size()) : 1;
  if (const auto job = s.view->job(eval.job_key()))
    for (const auto& group : job->groups) count += job->everywhere(group) ? nodes : group.count.value_or(1);
  return count;
}

Duties::Work work_of(const model::Evaluation& eval) {
  return eval.type == model::core_job::kType ? Duties::Work::housekeeping : Duties::Work::placing;
}

// What is to be scheduled again, and then the next evaluations of the broker. A batch has one kind of work,
// since the garbage collection of a large cluster takes seconds, for which no plan should wait.
std::vector<ScheduleTask> take_batch(State& s) {
  std::int64_t allocs = 0;
  auto tasks = take_again(*s.duties);
  s.duties->alone = !tasks.empty();
  for (const auto& task : tasks) allocs += allocs_wanted(s, *task.eval);
  const auto most = s.pressure.behind(s.now) ? kBatchAllocsWhenBehind : kBatchAllocs;
  while (!s.scheduler.pause_eval_broker && tasks.size() < s.config.evals_per_batch && allocs < most) {
    const auto* const next = s.duties->broker.peek();
    if (next == nullptr || (!tasks.empty() && work_of(*next) != work_of(*tasks.front().eval))) break;
    auto lease = s.duties->broker.dequeue(s.now);
    ASSERT(lease.has_value());
    allocs += allocs_wanted(s, *lease->eval);
    s.duties->alone |= leader::equips_node(*lease->eval);
    tasks.push_back({.eval = std::move(lease->eval),
                     .token = std::move(lease->token),
                     .seed = s.rng.next(),
                     .attempt = 0});
  }
  if (!tasks.empty())
    s.duties->scheduling_paused_until =
        s.now + std::min(kPausePerAlloc * allocs, limits::kSchedulingPauseMax);
  return tasks;
}

bool is_scheduling_paused(const State& s) {
  return s.now < s.duties->scheduling_paused_until && s.pressure.behind(s.now);
}

// Bounds what one step checks and encodes, and what Raft's heartbeats have ahead of them on the wire.
bool has_room_for_plan(const Duties& duties) {
  if (duties.check.in_flight() >= limits::kPlansInFlightMax) return false;
  std::size_t changes = 0;
  for (const auto& plan : duties.check.plans_in_flight())
    changes += plan->placements.size() + plan->stops.size();
  return changes < limits::kPlacementsInFlightMax;
}

bool is_again_due(const Duties& duties) {
  return std::any_of(duties.again.begin(), duties.again.end(),
                     [&](const auto& one) { return !duties.check.is_in_flight(one.after); });
}

// None while plans wait to be checked: a worker would not see them, and would give their room away again.
// While a node is equipped or something is scheduled again, no other worker places. All workers prefer the
// same nearly full nodes, so it could otherwise lose that race until its attempts are used up, and then wait
// for a minute.
std::optional<std::uint32_t> idle_worker(const State& s) {
  const auto& duties = *s.duties;
  if (duties.plans.size() > 0) return std::nullopt;
  const bool placing = std::any_of(duties.busy_workers.begin(), duties.busy_workers.end(),
                                   [](const auto& busy) { return busy.second == Duties::Work::placing; });
  if (placing && (duties.alone || is_again_due(duties))) return std::nullopt;
  for (std::uint32_t worker = 0; worker < s.config.workers; ++worker)
    if (!duties.busy_workers.contains(worker)) return worker;
  return std::nullopt;
}

}  // namespace

void on_scheduled(State& s, Scheduled input) {
  if (!s.duties) return;  // made for a term that is over
  s.duties->busy_workers.erase(input.worker);
  if (input.roster) s.duties->roster = std::move(input.roster);
  for (auto& result : input.results) {
    if (!s.duties->broker.outstanding(result.eval, result.token)) continue;
    if (result.core)
      collect(s, result);
    else
      s.duties->plans.push({.eval = result.eval,
                            .token = result.token,
                            .attempt = result.attempt,
                            .plan = std::move(result.plan),
                            .evals = std::move(result.evals),
                            .submitted = s.now});
  }
}

void on_schedulers_missing(State& s, SchedulersMissing input) {
  const auto before = std::exchange(s.schedulers_missing, std::move(input.types));
  if (!s.duties || before == s.schedulers_missing) return;
  s.duties->broker.refuse(s.schedulers_missing);
  // Blocked evaluations too: the broker may have refused one when room became free.
  s.view->each_eval([&](const model::EvalPtr& eval) {
    if (eval->terminal() || !before.contains(eval->type) || s.schedulers_missing.contains(eval->type)) return;
    s.duties->blocked.forget(*eval);
    s.duties->broker.enqueue(eval, s.now, s.wall);
  });
}

void submit_plans(State& s) {
  if (!s.duties) return;
  while (s.duties->plans.size() > 0 && has_room_for_plan(*s.duties)) submit(s, s.duties->plans.pop().value());
}

void settle_plans(State& s, Output& out) {
  for (const auto& lease : s.proposals.take_settled()) {
    s.duties->check.settle(lease.plan);
    if (lease.core) s.duties->broker.remove(lease.eval);
    if (lease.plan != 0) out.plans_settled.push_back(s.now - lease.submitted);
  }
  for (const auto& lease : s.proposals.take_refused()) {
    s.duties->check.settle(lease.plan);
    s.duties->broker.nack(lease.eval, lease.token, s.now);
  }
}

void hand_out_evals(State& s, Output& out) {
  if (!s.duties || s.now < s.duties->next_batch) return;
  auto& duties = *s.duties;
  while (const auto worker = idle_worker(s)) {
    if (is_scheduling_paused(s)) return;
    auto tasks = take_batch(s);
    if (tasks.empty()) return;
    duties.next_batch = s.now + kBatchInterval;
    duties.busy_workers.emplace(*worker, work_of(*tasks.front().eval));
    out.schedule.push_back({.worker = *worker,
                            .tasks = std::move(tasks),
                            .view = s.view,
                            .in_flight = duties.check.plans_in_flight(),
                            .now = s.wall,
                            .config = s.scheduler,
                            .moves_max = s.config.rebalance.moves_max,
                            .roster = duties.roster});
  }
}

std::optional<Instant> next_hand_out(const State& s) {
  const auto& duties = *s.duties;
  const bool ready = duties.broker.ready() > 0 && !s.scheduler.pause_eval_broker;
  if (!idle_worker(s) || (!ready && !is_again_due(duties))) return std::nullopt;
  if (is_scheduling_paused(s)) return std::min(duties.scheduling_paused_until, s.now + kPauseLooksApart);
  return duties.next_batch;
}

}  // namespace core::server
