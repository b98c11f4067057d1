// SPDX-License-Identifier: MPL-2.0
#include "cli/shown_tasks.h"

#include <algorithm>

namespace cli {
namespace {

constexpr std::string_view kLifecycles[] = {"prestart",  "prestart sidecar",  "main",
                                            "poststart", "poststart sidecar", "poststop"};

std::string lifecycle_of(const core::model::TaskGroup* group, const std::string& name) {
  if (group == nullptr) return "main";
  const auto task = std::ranges::find(group->tasks, name, &core::model::Task::name);
  if (task == group->tasks.end() || !task->lifecycle) return "main";
  return task->lifecycle->hook + (task->lifecycle->sidecar ? " sidecar" : "");
}

}  // namespace

std::vector<ShownTask> shown_tasks(const core::model::Allocation& alloc) {
  std::vector<ShownTask> out;
  for (const auto& [name, state] : alloc.task_states.unpack())
    out.push_back({name, lifecycle_of(alloc.job->group(alloc.task_group), name), state});
  std::ranges::stable_sort(
      out, {}, [](const ShownTask& task) { return std::ranges::find(kLifecycles, task.lifecycle); });
  return out;
}

}  // namespace cli
