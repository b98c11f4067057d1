// SPDX-License-Identifier: MPL-2.0
#include "core/sched/reconcile/returning.h"

#include <algorithm>
#include <optional>
#include <tuple>

#include "core/model/alloc/absence.h"
#include "core/sched/reconcile/changes.h"

namespace core::sched {
namespace {

using model::Allocation;
using model::AllocPtr;
using model::ClientStatus;

// The allocation that has its place now: the last in the chain of replacements.
AllocPtr successor(const AllocPtr& alloc, const model::StateView& view) {
  AllocPtr last;
  auto next = *alloc->next_allocation;
  for (int steps = 0; !next.empty() && steps < 1000; ++steps) {
    const auto found = view.alloc(next);
    if (!found || found->id == alloc->id) break;
    last = found;
    next = *found->next_allocation;
  }
  return last;
}

double placed_score(const Allocation& alloc) {
  const auto metrics = alloc.metrics.value();
  for (const auto& meta : metrics.score_meta)
    if (meta.node == alloc.node_id) return meta.norm_score;
  return 0;
}

// When the leader task started or, if there is none, the task that has been running for the longest time.
std::optional<WallTime> running_since(const Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  const auto states = alloc.task_states.unpack();
  std::optional<WallTime> oldest;
  for (const auto& task : group == nullptr ? std::vector<model::Task>() : group->tasks) {
    const auto state = states.find(task.name);
    if (state == states.end() || !state->second.started_at.at.set() || task.lifecycle) continue;
    const auto since = state->second.started_at.at;
    if (task.leader) return since;
    if (!oldest || since < *oldest) oldest = since;
  }
  return oldest;
}

bool original_stays(const Allocation& original, const Allocation& other) {
  if (version_order(original) != version_order(other)) return version_order(original) > version_order(other);
  const bool other_runs = other.client_status == ClientStatus::running;
  switch (model::absence(original).stays) {
    case model::Stays::keep_original:
      return true;
    case model::Stays::keep_replacement:
      return false;
    case model::Stays::longest_running: {
      const auto ours = running_since(original), theirs = running_since(other);
      return ours && (!theirs || *ours <= *theirs);
    }
    case model::Stays::best_score:
      return !other_runs || placed_score(original) >= placed_score(other);
  }
  UNREACHABLE();
}

}  // namespace

bool is_back(const Allocation& alloc, const model::StateView& view) {
  if (alloc.terminal() || alloc.next_allocation->empty() || alloc.client_status == ClientStatus::unknown)
    return false;
  if (alloc.desired_transition.surge.value_or(false))
    return false;  // it is meant to run beside its replacement
  const auto node = view.node(alloc.node_id);
  return node && !node->away();
}

Settled settle_returned(const model::Job& job, const std::vector<AllocPtr>& allocs,
                        const model::StateView& view) {
  Settled out;
  for (const auto& alloc : allocs) {
    if (!is_back(*alloc, view)) continue;
    const auto other = successor(alloc, view);
    // A replacement that has done its work stays, and the original goes.
    const bool done = other && !other->server_terminal() && other->client_status == ClientStatus::complete;
    const bool there = other && (done || !other->terminal());
    if (there ? !done && original_stays(*alloc, *other) : is_current(*alloc, job)) {
      out.back.push_back(alloc);
      if (other && !other->server_terminal()) out.gone.push_back(other);
    } else {
      out.gone.push_back(alloc);
    }
  }
  return out;
}

}  // namespace core::sched
