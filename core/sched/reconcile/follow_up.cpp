// SPDX-License-Identifier: MPL-2.0
#include "core/sched/reconcile/follow_up.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/uuid_order.h"
#include "core/model/alloc/stopping/stop_time.h"

namespace core::sched {
namespace {

constexpr const char* kRemaining = "created to place remaining allocations";
constexpr const char* kConflicts = "created due to placement conflicts";
constexpr const char* kDelayed = "created for delayed rescheduling";
constexpr const char* kTimeout = "created for delayed disconnect timeout";
// Allocations due within this time of the first share an evaluation.
constexpr Duration kDelayedWindow = 5s;

model::Evaluation follow(const Origin& origin, const char* triggered_by, model::EvalStatus status, Rng& rng) {
  model::Evaluation out;
  out.id = {make_uuid_after((origin.last.empty() ? origin.eval.id : origin.last).text, rng)};
  out.ns = origin.eval.ns;
  out.priority = origin.eval.priority;
  out.type = origin.eval.type;
  out.triggered_by = triggered_by;
  out.job_id = origin.eval.job_id;
  out.job_modify_index = origin.job ? origin.job->job_modify_index : origin.eval.job_modify_index;
  out.status = status;
  out.previous_eval = origin.eval.id;
  out.snapshot_index = origin.snapshot;
  out.create_time = out.modify_time = origin.now;
  return out;
}

struct Reason {
  const char *triggered_by, *description;
};

DelayedEvals delayed(const Origin& origin, std::vector<Later> later, Reason reason, Rng& rng) {
  std::sort(later.begin(), later.end(), [](const Later& a, const Later& b) {
    return std::tie(a.due, a.alloc->id) < std::tie(b.due, b.alloc->id);
  });
  DelayedEvals out;
  auto from = origin;
  for (auto& [alloc, due] : later) {
    if (out.evals.empty() || due - out.evals.back().wait_until.at >= kDelayedWindow) {
      auto eval = follow(from, reason.triggered_by, model::EvalStatus::pending, rng);
      eval.status_description = reason.description;
      eval.wait_until = {due};
      from.last = eval.id;
      out.evals.push_back(std::move(eval));
    }
    out.waiting.emplace_back(std::move(alloc), out.evals.back().id);
  }
  return out;
}

}  // namespace

model::Evaluation blocked_eval(const Origin& origin, Rng& rng) {
  auto out = follow(origin, model::trigger::kQueuedAllocs, model::EvalStatus::blocked, rng);
  out.status_description = kRemaining;
  return out;
}

model::Evaluation out_of_attempts_eval(const Origin& origin, Rng& rng) {
  auto out = follow(origin, model::trigger::kMaxPlans, model::EvalStatus::blocked, rng);
  out.status_description = kConflicts;
  return out;
}

DelayedEvals delayed_evals(const Origin& origin, std::vector<Later> later, Rng& rng) {
  return delayed(origin, std::move(later), {model::trigger::kAllocFailure, kDelayed}, rng);
}

DelayedEvals timeout_evals(const Origin& origin, const std::vector<Away>& away, Rng& rng) {
  std::vector<Later> later;
  for (const auto& [alloc, until] : away)
    if (until) later.push_back({alloc, *until});
  return delayed(origin, std::move(later), {model::trigger::kDisconnectTimeout, kTimeout}, rng);
}

std::vector<model::Evaluation> obsolete_evals(const Origin& origin,
                                              const std::vector<model::AllocPtr>& allocs,
                                              const model::Plan& plan, const model::StateView& view) {
  std::vector<model::Evaluation> out;
  if (allocs.empty()) return out;
  for (const auto& eval : view.evals_of(origin.eval.job_key()))
    if (eval->status == model::EvalStatus::pending && eval->id != origin.eval.id &&
        origin.now < eval->wait_until.at &&
        (eval->triggered_by == model::trigger::kDisconnectTimeout ||
         eval->triggered_by == model::trigger::kAllocFailure))
      out.push_back(*eval);
  if (out.empty()) return out;
  std::set<AllocId> stopped;
  for (const auto& stop : plan.stops)
    if (!stop.only_notes()) stopped.insert(stop.id);
  std::set<EvalId> awaited;
  for (const auto& alloc : allocs) {
    if (alloc->followup_eval->empty()) continue;
    const auto node = view.node(alloc->node_id);
    if (!alloc->client_terminal() && node && node->away() && model::time_to_end_unheard(*alloc))
      awaited.insert(*alloc->followup_eval);  // for the end of its lease
    if (alloc->server_terminal() || stopped.contains(alloc->id)) continue;
    const bool failed = alloc->client_status == model::ClientStatus::failed && origin.job != nullptr &&
                        !origin.job->stop && !is_of_purged_job(*alloc, *origin.job);
    const bool absent = !alloc->client_terminal() &&
                        (alloc->client_status == model::ClientStatus::unknown || !node || node->away());
    if (failed || absent) awaited.insert(*alloc->followup_eval);
  }
  std::erase_if(out, [&](const model::Evaluation& eval) { return awaited.contains(eval.id); });
  for (auto& eval : out) {
    eval.status = model::EvalStatus::canceled;
    eval.status_description = "canceled because no allocation waits for it any more";
  }
  return out;
}

}  // namespace core::sched
