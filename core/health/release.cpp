// SPDX-License-Identifier: MPL-2.0
#include "core/health/release.h"

#include <algorithm>

#include "core/health/problems.h"

namespace core::health {

bool is_failure_of_task(CauseKind cause) {
  using enum CauseKind;
  constexpr CauseKind kOfTasks[] = {task_failed,   start_failed, out_of_memory,  crash_loop,
                                    check_failing, port_closed,  prestart_stuck, recurring_crash};
  return std::ranges::count(kOfTasks, cause) > 0;
}

// The command names no version, so it keeps a later release that has become stable.
std::string revert_remedy(const model::StateView& view, const model::Job& job, CauseKind cause) {
  const auto has_failed = [&](const model::DeploymentPtr& one) {
    return model::is_of(*one, job) && one->status == model::DeploymentStatus::failed;
  };
  const bool of_update = cause == CauseKind::update_failed || cause == CauseKind::update_outage;
  if (job.version == 0 || job.stable ||
      !(of_update ||
        (is_failure_of_task(cause) && std::ranges::any_of(view.deployments_of(key(job)), has_failed))))
    return {};
  return "To go back to the last version that worked, which undoes no migration: `nomad job revert -now " +
         job_argument(key(job)) + "`. ";
}

}  // namespace core::health
