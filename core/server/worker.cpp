// SPDX-License-Identifier: MPL-2.0
#include "core/server/worker.h"

#include <iterator>
#include <utility>

#include "core/base/rng.h"
#include "core/model/cluster/overlay.h"
#include "core/sched/rebalance.h"
#include "core/sched/scheduler.h"

namespace core::server {
namespace {

ScheduleResult begin_result(const ScheduleTask& task) {
  ScheduleResult result;
  result.eval = task.eval->id;
  result.token = task.token;
  result.attempt = task.attempt;
  result.type = task.eval->type;
  return result;
}

// Divides the time of the decision equally among all that it placed or could not place.
void share_time(sched::Decision& decision, Duration took) {
  auto& failed = decision.eval.failed_groups;
  const auto parts = decision.plan.placements.size() + failed.size();
  if (parts == 0) return;
  const auto part = took / static_cast<std::int64_t>(parts);
  for (auto& placement : decision.plan.placements) placement.metrics.append("AllocationTime", part);
  for (auto& [group, metrics] : failed) metrics.allocation_time = part;
}

}  // namespace

Scheduled run(const ScheduleBatch& batch, const leader::GcConfig& gc, const Stopwatch& elapsed) {
  const auto options = sched::options_of(batch.config);
  Scheduled out{.worker = batch.worker, .results = {}};
  out.results.reserve(batch.tasks.size());  // the overlay refers to their plans
  model::Overlay overlay(*batch.view);
  for (const auto& plan : batch.in_flight) overlay.refer_to(*plan);
  std::optional<sched::Fleet> fleet;  // made for the first that needs it
  for (const auto& task : batch.tasks) {
    auto& result = out.results.emplace_back(begin_result(task));
    if (task.eval->type == model::core_job::kType) {
      result.core = true;
      if (task.eval->job_id.text == model::core_job::kRebalance) {
        Rng rng(task.seed);
        for (const auto& move : sched::rebalance(overlay, batch.moves_max, options, rng))
          result.moves.push_back(move.alloc->id);
        continue;
      }
      result.collected = leader::collect(task.eval->job_id.text, *batch.view, batch.now, gc);
      continue;
    }
    if (!fleet) out.roster = fleet.emplace(overlay, batch.roster).roster();
    Rng rng(task.seed);
    const auto begun = elapsed();
    auto decision = sched::schedule(*task.eval, *fleet, rng, batch.now, options);
    result.took = elapsed() - begun;
    share_time(decision, result.took);
    result.evals.push_back(std::move(decision.eval));
    std::move(decision.follow_ups.begin(), decision.follow_ups.end(), std::back_inserter(result.evals));
    std::move(decision.canceled.begin(), decision.canceled.end(), std::back_inserter(result.evals));
    result.plan = std::move(decision.plan);
    if (result.plan.empty() || &task == &batch.tasks.back()) continue;
    overlay.refer_to(result.plan);
    fleet->refresh(result.plan);
  }
  return out;
}

}  // namespace core::server
