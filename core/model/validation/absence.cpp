// SPDX-License-Identifier: MPL-2.0
// Rules for a group's disconnect settings, in either spelling, and for max_run_duration.
#include "core/model/alloc/absence.h"
#include "core/model/job/validation.h"

namespace core::model {
namespace {

void check_once(const TaskGroup& group, const Disconnect& block, Faults& faults) {
  const auto both = [&](bool said, const char* newer, const char* older) {
    if (said) faults.add(std::string("using both ") + newer + " and " + older + " is not allowed");
  };
  both(block.lost_after != Duration::zero() && group.max_client_disconnect, "lost_after",
       "max_client_disconnect");
  both(block.stop_on_client_after && group.stop_after_client_disconnect, "stop_after_client_disconnect",
       "stop_on_client_after");
  both(block.replace && group.prevent_reschedule_on_lost, "prevent_reschedule_on_lost", "replace");
}

void check_disconnect(const TaskGroup& group, const Disconnect& block, const Job& job, Faults& faults) {
  if (block.lost_after < Duration::zero()) faults.add("lost_after cannot be a negative duration");
  if (block.stop_on_client_after && *block.stop_on_client_after < Duration::zero())
    faults.add(
        "stop_after cannot be a negative duration: correct stop_on_client_after in the disconnect block");
  if (block.stop_on_client_after && job.everywhere(group))
    faults.add(
        "stop_after can only be used with service or batch job types: remove stop_on_client_after from the "
        "disconnect block");
  if (!block.reconcile.empty() && !from_word<Stays>(block.reconcile))
    faults.add("reconcile option is invalid: " + block.reconcile +
               "; reconcile in the disconnect block must be best_score, keep_original, keep_replacement or "
               "longest_running");
  check_once(group, block, faults);
}

}  // namespace

void check_absence(const TaskGroup& group, const Job& job, Faults& faults) {
  if (group.stop_after_client_disconnect && *group.stop_after_client_disconnect < Duration::zero())
    faults.add(
        "StopAfterClientDisconnect must be a positive value: stop_after_client_disconnect is negative");
  if (group.max_client_disconnect && *group.max_client_disconnect < Duration::zero())
    faults.add("max_client_disconnect cannot be negative");
  if (group.disconnect) check_disconnect(group, *group.disconnect, job, faults);
  const auto wanted = absence(group);
  if (wanted.lost_after <= Duration::zero() || !wanted.stop_after) return;
  faults.add(group.disconnect ? "Disconnect cannot be configured with both lost_after and stop_after: remove "
                                "lost_after or stop_on_client_after"
                              : "Task group cannot be configured with both max_client_disconnect and "
                                "stop_after_client_disconnect");
}

void check_run_time(const TaskGroup& group, const Job& job, Faults& faults) {
  if (!group.max_run_duration) return;
  if (*group.max_run_duration <= Duration::zero())
    faults.add("MaxRunDuration must be greater than zero: raise or remove max_run_duration");
  if (!job.ends()) faults.add("Job type " + quoted(job.type) + " does not allow max_run_duration");
}

}  // namespace core::model
