// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rank/preempt.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <limits>

#include "core/sched/feature_table.h"
#include "core/sched/rank/owned_ports.h"

namespace core::sched {
namespace {

using Victims = std::vector<model::AllocPtr>;

// For each allocation of its group that is stopped beyond `migrate.max_parallel`. More than any difference in
// size.
constexpr double kTooManyPenalty = 50;

double short_of(std::int64_t need, std::int64_t has) {
  return need > 0 ? static_cast<double>(need - has) / static_cast<double>(need) : 0;
}

// How far the allocation's size is from what is needed.
double distance(const model::Amount& need, const model::Amount& size) {
  return std::hypot(short_of(need.cpu, size.cpu), short_of(need.memory_mb, size.memory_mb),
                    short_of(need.disk_mb, size.disk_mb));
}

auto group_of(const model::Allocation& alloc) { return std::pair(alloc.job_key(), alloc.task_group); }

double too_many(const model::Allocation& alloc, std::int64_t stopped) {
  const auto* const group = alloc.job->group(alloc.task_group);
  const auto most = group != nullptr && group->migrate ? group->migrate->max_parallel : 0;
  if (most <= 0 || stopped < most) return 0;
  return static_cast<double>(stopped + 1 - most) * kTooManyPenalty;
}

// Drops those without which the placement fits as well: the most important first, and large before small.
void spare(Victims& chosen, const model::Amount& ask, const Preemption::Fits& fits) {
  const auto less_needed = [&](const model::AllocPtr& a, const model::AllocPtr& b) {
    if (a->job->priority != b->job->priority) return a->job->priority > b->job->priority;
    return distance(ask, amount(*a)) > distance(ask, amount(*b));
  };
  std::stable_sort(chosen.begin(), chosen.end(), less_needed);
  for (std::size_t i = 0; i < chosen.size();) {
    auto others = chosen;
    others.erase(others.begin() + static_cast<std::ptrdiff_t>(i));
    if (fits(others))
      chosen = std::move(others);
    else
      ++i;
  }
}

}  // namespace

bool may_preempt(const model::Job& job, const model::Allocation& victim) {
  if (victim.terminal() || !victim.job) return false;
  if (job.priority - victim.job->priority < kPriorityGap || victim.job_key() == model::key(job)) return false;
  const auto own = privileges_of(job);
  if (own.reserves_nothing || (own.owns_static_ports && holds_port_of(job, victim))) return false;
  return !privileges_of(*victim.job).never_preempted;
}

// Nomad's formula: the highest priority weighs most.
double preemption_score(const std::vector<model::AllocPtr>& victims) {
  double sum = 0, highest = 1;
  for (const auto& victim : victims) {
    const auto priority = static_cast<double>(victim->job->priority);
    sum += priority;
    highest = std::max(highest, priority);
  }
  return 1 / (1 + std::exp(0.0048 * (highest + sum / highest - 2048)));
}

std::optional<Victims> Preemption::choose(Victims there, const model::Amount& ask, const Fits& fits) const {
  std::erase_if(there, [&](const auto& alloc) { return !may_preempt(job_, *alloc); });
  if (there.empty() || !fits(there)) return std::nullopt;
  Victims chosen;
  auto stopped = stopped_;
  auto need = ask;
  while (!fits(chosen)) {
    if (there.empty()) return std::nullopt;
    const auto rank = [&](const model::AllocPtr& alloc) {
      return std::pair(alloc->job->priority,
                       distance(need, amount(*alloc)) + too_many(*alloc, stopped[group_of(*alloc)]));
    };
    auto next = there.begin();
    auto least = rank(*next);
    for (auto it = next + 1; it != there.end(); ++it)
      if (const auto own = rank(*it); own < least) {
        next = it;
        least = own;
      }
    ++stopped[group_of(**next)];
    need -= amount(**next);
    chosen.push_back(std::move(*next));
    there.erase(next);
  }
  spare(chosen, ask, fits);
  return chosen;
}

void Preemption::count(const Victims& stopped) {
  for (const auto& alloc : stopped) ++stopped_[group_of(*alloc)];
}

}  // namespace core::sched
