// SPDX-License-Identifier: MPL-2.0
#include "core/leader/launches.h"

#include <algorithm>

#include "core/model/job/derived/children.h"

namespace core::leader {
namespace {

// The wall clock is checked this often while a launch is planned.
constexpr Duration kLookAgain = 10s;

// The last launch up to `wall`. Searches from ever earlier times, because stepping through all missed
// launches could take long.
std::optional<WallTime> last_missed(const model::Job& job, WallTime wall) {
  for (const Duration back :
       {Duration(1min), Duration(1h), Duration(24h), Duration(24h * 32), Duration(24h * 366 * 8)}) {
    std::optional<WallTime> last;
    for (auto next = model::next_launch(job, wall + -back); next && *next <= wall;
         next = model::next_launch(job, *next))
      last = next;
    if (last) return last;
  }
  return std::nullopt;
}

std::optional<WallTime> next_of(const model::Job& job, WallTime wall) {
  const auto first = model::next_launch(job, model::launched_until(job, wall).value_or(wall));
  auto next = first;
  for (int missed = 0; next && *next <= wall; ++missed) {
    if (missed == kMadeUpFor) return last_missed(job, wall);
    next = model::next_launch(job, *next);
  }
  return first;
}

}  // namespace

void Launches::forget(const model::JobKey& job) {
  const auto planned = planned_.extract(job);
  if (planned.empty()) return;
  by_time_.erase({planned.mapped(), job});
  agenda.erase(job);
}

void Launches::plan(const model::Job& job, WallTime wall) {
  const auto key = model::key(job);
  const auto next = job.periodic ? next_of(job, wall) : std::nullopt;
  // If the next launch is still the same, one that is in progress goes on.
  if (const auto known = planned_.find(key); known != planned_.end() && next == known->second) return;
  forget(key);
  if (!next) return;
  planned_.emplace(key, *next);
  by_time_.emplace(*next, key);
}

void Launches::rebuild(const model::StateView& view, WallTime wall) {
  *this = Launches();
  view.each_job([&](const model::JobPtr& job) {
    if (job->periodic) plan(*job, wall);
  });
}

void Launches::on_change(const model::Change& change, WallTime wall) {
  if (const auto* changed = change.fact.get_if<model::JobChanged>())
    plan(*changed->job, wall);
  else if (const auto* removed = change.fact.get_if<model::JobRemoved>())
    forget(removed->job);
}

std::vector<Launches::Due> Launches::take_due(Instant now, WallTime wall) {
  for (const auto& job : agenda.take_due(now)) by_time_.emplace(planned_.at(job), job);
  std::vector<Due> due;
  while (!by_time_.empty() && by_time_.begin()->first <= wall) {
    auto [planned, job] = by_time_.extract(by_time_.begin()).value();
    agenda.await_outcome(job);
    due.push_back({std::move(job), planned});
  }
  return due;
}

std::optional<Instant> Launches::next_deadline(Instant now, WallTime wall) const {
  if (by_time_.empty()) return agenda.next();
  const auto left = std::clamp(by_time_.begin()->first - wall, Duration(0), Duration(kLookAgain));
  return earlier(now + left, agenda.next());
}

}  // namespace core::leader
