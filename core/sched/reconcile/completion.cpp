// SPDX-License-Identifier: MPL-2.0
// Which ended allocations have done their work.
#include <algorithm>

#include "core/model/alloc/hand_over.h"
#include "core/model/alloc/task_end.h"
#include "core/model/job/depends_on.h"
#include "core/sched/reconcile/reconcile.h"

namespace core::sched {

bool ran_successfully(const model::Allocation& alloc) {
  if (alloc.task_states.interrupted() || !alloc.preempted_by->empty()) return false;
  return alloc.client_status == model::ClientStatus::complete || alloc.task_states.succeeded();
}

bool has_completed(const model::Allocation& alloc, const model::TaskGroup& group) {
  return alloc.client_status == model::ClientStatus::complete && !alloc.server_terminal() &&
         model::may_complete(group) && ran_successfully(alloc);
}

bool runs_again(const model::Allocation& alloc, const model::Job& job, const model::TaskGroup& group) {
  return job.ends() ||
         (model::may_complete(group) && !model::had_to_go(alloc) && !model::disk_migrates(alloc));
}

}  // namespace core::sched
