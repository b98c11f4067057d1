// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/checks/move_checkers.h"

#include <algorithm>
#include <map>

#include "core/model/alloc/migration.h"
#include "core/sched/rebalance.h"
#include "core/sched/scheduler.h"

namespace sim {
namespace {

using core::model::AllocPtr;
using core::model::StateView;

template <class Wanted>
std::vector<AllocPtr> allocs_where(const StateView& state, Wanted wanted) {
  std::vector<AllocPtr> out;
  state.each_job([&](const auto& job) {
    for (auto& alloc : state.allocs_of(core::model::key(*job)))
      if (wanted(*alloc)) out.push_back(std::move(alloc));
  });
  return out;
}

bool is_moved(const core::model::Allocation& alloc) {
  return alloc.desired_transition.elsewhere.value_or(false);
}

}  // namespace

std::string check_preemptions(const StateView& state) {
  for (const auto& victim : allocs_where(state, [](const auto& one) { return !one.preempted_by->empty(); })) {
    const auto by = state.alloc(*victim->preempted_by);
    if (by && (by->node_id != victim->node_id || by->job->priority < victim->job->priority + 10))
      return victim->name + " was preempted by " + by->name + ", which is elsewhere or no more important";
  }
  return "";
}

std::string check_moves(const StateView& state) {
  const auto moving = allocs_where(state, [&](const auto& one) {
    return is_moved(one) && !one.client_terminal() && !core::sched::has_failed_to_leave(state, one);
  });
  if (moving.size() > kMovesMax) return std::to_string(moving.size()) + " allocations move at a time";
  std::map<core::JobId, std::int64_t> leaving;
  for (const auto& alloc : moving) {
    if (alloc->job->type != core::model::JobType::service)
      return alloc->name + " moves, and is of no service";
    if (!alloc->terminal() && ++leaving[alloc->job_id] > core::model::migrate_of(*alloc).max_parallel)
      return "more allocations of " + alloc->job_id.text + " move than migrate.max_parallel allows";
  }
  return "";
}

std::string check_balanced(const StateView& state) {
  const auto moving = allocs_where(state, [&state](const auto& one) {
    const auto before = state.alloc(*one.previous_allocation);
    if (core::sched::has_failed_to_leave(state, one)) return false;
    return !one.terminal() && (is_moved(one) || (before && is_moved(*before) && !one.health.healthy));
  });
  if (!moving.empty()) return moving.front()->name + " is still moving";
  core::Rng rng(1);
  const auto config = core::model::scheduler_config(state, core::model::default_scheduler_config());
  const auto moves = core::sched::rebalance(state, kMovesMax, core::sched::options_of(config), rng);
  return moves.empty() ? "" : moves.front().alloc->name + " is not moved, though that " + moves.front().why;
}

}  // namespace sim
