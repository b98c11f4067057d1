// SPDX-License-Identifier: MPL-2.0
#include "core/health/runs.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/model/job/derived/children.h"

namespace core::health {
namespace {

constexpr Duration kFailedDispatchShown = 1h;
// A run may outlast a launch or two of a fast schedule. One that is older than kLongRun may not.
constexpr Duration kShortRun = 10s, kLongRun = 1h;

const model::JobHealth* failure_of_run(const model::StateView& view, const model::Job& child) {
  const auto* health = model::stored_health(view, key(child));
  return health != nullptr && health->health == model::Health::last_run_failed ? health : nullptr;
}

// Dispatches without any input cannot be told apart, so none of them repeats another.
bool repeats(const model::Job& later, const model::Job& failed, const model::Job& parent) {
  return later.create_index > failed.create_index && later.payload == failed.payload &&
         later.meta == failed.meta && (!failed.payload.value_or("").empty() || failed.meta != parent.meta);
}

void find_failed(const model::StateView& view, const model::Job& parent,
                 const std::vector<model::JobPtr>& dead, WallTime now, Runs& out) {
  std::size_t tried = 0;
  for (auto one = dead.rbegin(); one != dead.rend() && tried < limits::kHealthChildrenMax; ++one) {
    const auto* failure = *one == out.finished ? nullptr : failure_of_run(view, **one);
    if (failure == nullptr || now >= failure->since.at + kFailedDispatchShown) continue;
    ++tried;
    if (std::ranges::any_of(dead, [&](const model::JobPtr& later) {
          return repeats(*later, **one, parent) && failure_of_run(view, *later) == nullptr;
        }))
      continue;
    out.failed.push_back(*one);
    const auto until = failure->since.at + kFailedDispatchShown;
    out.changes_at = std::min(out.changes_at.value_or(until), until);
  }
}

struct RunSpan {
  WallTime begun, changed;
  model::AllocPtr running;
};
std::optional<RunSpan> span_of_run(const model::StateView& view, const model::Job& child) {
  std::optional<RunSpan> out;
  for (const auto& alloc : view.allocs_of(key(child))) {
    if (!out) out = RunSpan{alloc->create_time, alloc->modify_time, nullptr};
    out->begun = std::min(out->begun, alloc->create_time);
    out->changed = std::max(out->changed, alloc->modify_time);
    if (!alloc->terminal()) out->running = alloc;
  }
  return out;
}

// The time of the n-th launch after `from`.
std::optional<WallTime> nth_launch(const model::Job& job, WallTime from, int n) {
  std::optional<WallTime> at = from;
  for (; n > 0 && at; --n) at = model::next_launch(job, *at);
  return at;
}

void judge_hanging(const model::StateView& view, const model::Job& parent, const Runs& runs, WallTime now,
                   Findings& out) {
  const auto& child = *runs.live.front();
  const auto span = span_of_run(view, child);
  if (!span || !span->running) return;
  const bool skips = parent.periodic->prohibit_overlap;
  const auto first = nth_launch(parent, span->begun, 1),
             later = nth_launch(parent, span->begun, skips ? 2 : 3);
  if (!first || !later) return;
  auto due = skips ? std::min(*later, std::max(*first, span->begun + kLongRun)) : *later;
  const auto usual = runs.finished ? span_of_run(view, *runs.finished) : std::nullopt;
  const auto allowed = usual ? 2 * (usual->changed - usual->begun) : skips ? kShortRun : kLongRun;
  due = std::max(due, span->begun + std::max(allowed, kShortRun));
  if (!out.reached(due, now)) return;
  Instance instance;
  instance.cause = CauseKind::run_stuck;
  instance.text =
      child.id.text + (skips ? " has not ended, and later launches are skipped (prohibit_overlap)"
                             : " has not ended, and runs far longer than its schedule leaves time for");
  if (const auto* group = child.group(span->running->task_group);
      group != nullptr && group->tasks.size() == 1)
    instance.task = group->tasks.front().name;
  out.all.push_back(
      {skips ? model::Health::blocked : model::Health::degraded, cause_of(*span->running, instance)});
}

}  // namespace

Runs runs_of(const model::StateView& view, const model::Job& parent, WallTime now) {
  Runs out;
  std::vector<model::JobPtr> dead;
  view.each_child(key(parent), [&](const model::JobPtr& child) {
    ++out.work;
    if (child->stop) return;
    if (child->status != model::JobStatus::dead) {
      if (out.live.size() < limits::kHealthChildrenMax) out.live.push_back(child);
      return;
    }
    if (!out.finished || out.finished->create_index < child->create_index) out.finished = child;
    if (parent.parameterized && !parent.dispatched) dead.push_back(child);
  });
  find_failed(view, parent, dead, now, out);
  return out;
}

Findings judge_schedule(const model::StateView& view, const model::Job& parent, const Runs& runs,
                        WallTime now) {
  Findings out;
  if (!parent.periodic || (parent.parameterized && !parent.dispatched)) return out;
  if (!parent.periodic->enabled) {
    out.all.push_back({model::Health::healthy, {.text = "its schedule is disabled"}});
    return out;
  }
  // A schedule of one single time is meant to end.
  if (!model::next_launch(parent, now) &&
      (!nth_launch(parent, parent.submit_time, 1) || nth_launch(parent, parent.submit_time, 2)))
    out.all.push_back({model::Health::blocked,
                       {.text = "it will never be launched: no future time matches its schedule",
                        .kind = CauseKind::never_scheduled}});
  if (!runs.live.empty()) judge_hanging(view, parent, runs, now, out);
  return out;
}

}  // namespace core::health
