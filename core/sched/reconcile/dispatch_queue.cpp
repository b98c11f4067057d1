// SPDX-License-Identifier: MPL-2.0
#include "core/sched/reconcile/dispatch_queue.h"

#include <algorithm>

#include "core/model/cluster/stopping.h"

namespace core::sched {
namespace {

// Returns the limit of the parent's newest version, so that a queue can be given more room. 0: no limit.
std::size_t limit_of(const model::JobKey& parent, const model::StateView& view) {
  const auto job = view.job(parent);
  return job && job->parameterized ? static_cast<std::size_t>(job->parameterized->max_running) : 0;
}

// A stopped child is dead at once, while its tasks may still run.
bool takes_a_turn(const model::Job& child, const model::StateView& view) {
  if (child.status != model::JobStatus::dead) return true;
  return child.stop && std::ranges::any_of(view.pick_of(key(child), model::holds_room),
                                           [](const auto& alloc) { return model::is_stopping(*alloc); });
}

bool was_dispatched_before(const model::Job& a, const model::Job& b) {
  return std::tie(a.create_index, a.id) < std::tie(b.create_index, b.id);
}

}  // namespace

bool has_queue(const model::Job& job, const model::StateView& view) {
  return job.dispatched && limit_of({job.ns, {job.parent_id}}, view) > 0;
}

bool is_queued(const model::Job& job, const model::StateView& view) {
  if (!has_queue(job, view)) return false;
  const model::JobKey parent{job.ns, {job.parent_id}};
  std::size_t ahead = 0;
  view.each_child(parent, [&](const model::JobPtr& other) {
    if (other->id != job.id && takes_a_turn(*other, view) &&
        (was_dispatched_before(*other, job) || other->status == model::JobStatus::running))
      ++ahead;
  });
  return ahead >= limit_of(parent, view);
}

std::vector<model::JobPtr> head_of_queue(const model::JobKey& parent, const model::StateView& view) {
  std::vector<model::JobPtr> out;
  view.each_child(parent, [&](const model::JobPtr& child) {
    if (takes_a_turn(*child, view)) out.push_back(child);
  });
  const auto limit = limit_of(parent, view);
  if (limit == 0 || limit >= out.size()) return out;
  std::nth_element(out.begin(), out.begin() + static_cast<std::ptrdiff_t>(limit), out.end(),
                   [](const auto& a, const auto& b) { return was_dispatched_before(*a, *b); });
  out.resize(limit);
  std::ranges::sort(out, {}, &model::Job::create_index);
  return out;
}

}  // namespace core::sched
