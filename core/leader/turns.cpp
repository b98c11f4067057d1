// SPDX-License-Identifier: MPL-2.0
#include "core/leader/turns.h"

#include <algorithm>

#include "core/sched/reconcile/changes.h"

namespace core::leader {
namespace {

// As in an update: 0 means all, and without an update block there is one at a time.
std::int64_t at_once(const model::Allocation& alloc) {
  const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group);
  if (group == nullptr) return 1;
  const auto update = group->update.value_or(alloc.job->update);
  return update == model::UpdateStrategy{} ? 1 : update.max_parallel;
}

// One that is starting does not work either, and may never: its replacement has the new files too. A failed
// one counts until it is replaced, or else each failure would let the change break the next instance.
bool is_down(const model::Allocation& other, const model::Allocation& asking) {
  if (other.client_status != model::ClientStatus::failed)
    return other.client_status == model::ClientStatus::pending;
  return other.next_allocation->empty() && sched::version_order(other) == sched::version_order(asking);
}

}  // namespace

Status Turns::take(const model::StateView& view, const model::Allocation& alloc, bool has_one, Instant now) {
  std::erase_if(until_, [&](const auto& turn) { return turn.second <= now; });
  if (has_one || until_.contains(alloc.id)) {
    until_[alloc.id] = now + kLast;
    return Unit{};
  }
  const Error not_now{Errc::conflict, "other instances of the group restart first, or do not work"};
  if (now < open_at_) return not_now;
  const auto others = view.allocs_of({alloc.ns, alloc.job_id});
  const auto away = std::count_if(others.begin(), others.end(), [&](const model::AllocPtr& other) {
    return other->task_group == alloc.task_group && other->id != alloc.id && !other->server_terminal() &&
           (until_.contains(other->id) || is_down(*other, alloc));
  });
  if (const auto most = at_once(alloc); most > 0 && away >= most) return not_now;
  until_[alloc.id] = now + kLast;
  return Unit{};
}

}  // namespace core::leader
