// SPDX-License-Identifier: MPL-2.0
// How an allocation relates to the current version of its job, and to the deployment of that.
#include "core/sched/reconcile/reconcile.h"

namespace core::sched {

bool is_deployed(const model::Allocation& alloc, const Setting& setting) {
  return setting.deployment != nullptr && *alloc.deployment_id == setting.deployment->id;
}

bool stands_still(const model::TaskGroup& group, const Setting& setting) {
  if (setting.deployment == nullptr) return false;
  const auto deployed = setting.deployment->groups.find(group.name);
  return setting.deployment->status != model::DeploymentStatus::running ||
         (deployed != setting.deployment->groups.end() && deployed->second.awaits_promotion());
}

bool is_of_purged_job(const model::Allocation& alloc, const model::Job& job) {
  return alloc.job && alloc.job->create_index < job.create_index;
}

bool is_current(const model::Allocation& alloc, const model::Job& job) {
  if (!alloc.job) return alloc.job_version == job.version;
  return alloc.job->create_index == job.create_index && alloc.job->job_modify_index == job.job_modify_index;
}

}  // namespace core::sched
