// SPDX-License-Identifier: MPL-2.0
// The remedy for a task whose registry refuses its login.
#include <algorithm>

#include "core/features/images/model/names.h"
#include "core/health/feature_table.h"
#include "core/health/problems.h"

namespace core {
namespace {

std::string login_remedy(const model::Job& job, const health::Cause& cause) {
  if (cause.kind != health::CauseKind::login_refused) return {};
  for (const auto& group : job.groups) {
    const auto task = std::ranges::find(group.tasks, cause.task, &model::Task::name);
    if (task == group.tasks.end() || cause.alloc_name.find("." + group.name + "[") == std::string::npos)
      continue;
    // The task's own login comes before that of its namespace.
    if (task->config.contains("auth"))
      return "Correct the login in the task's auth block, and run the job again.";
    const auto registry = model::registry_of_image(model::image_option(*task));
    return "If the image's name is right, store a valid login with `nomad registry login " +
           health::job_argument({job.ns, {registry}}) +
           "`. Then try again: nomad job eval -force-reschedule " + health::job_argument(key(job));
  }
  return "Store a valid login: nomad registry login";
}

}  // namespace

extern const health::FeatureTable kImagesHealth{.remedy = login_remedy};

}  // namespace core
