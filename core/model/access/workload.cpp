// SPDX-License-Identifier: MPL-2.0
#include "core/model/access/workload.h"

#include <utility>

#include "core/model/alloc/alloc.h"

namespace core::model {

bool Workload::includes(const Workload& one) const {
  const auto fits = [](const std::string& wanted, const std::string& name) {
    return wanted.empty() || wanted == name;
  };
  return ns == one.ns && fits(job, one.job) && fits(group, one.group) && fits(task, one.task);
}

bool Workload::owns_variable(std::string_view path) const {
  // The jobs of core/features/ingress/jobs.h.
  if (ns == kIngressNamespace && ((job == "proxy" && path.starts_with("certificates/")) ||
                                  (job.starts_with("certificate-") && path.starts_with("acme/"))))
    return true;
  const std::string all = "nomad/jobs", of_job = all + "/" + job, of_group = of_job + "/" + group;
  return path == all || path == of_job || path == of_group || path == of_group + "/" + task;
}

Workload workload_of(const Allocation& alloc, std::string task) {
  return {.ns = alloc.ns,
          .job = alloc.job->parent_id.empty() ? alloc.job_id.text : std::string(alloc.job->parent_id),
          .group = alloc.task_group,
          .task = std::move(task)};
}

}  // namespace core::model
