// SPDX-License-Identifier: MPL-2.0
#include "cli/alloc/shown_tasks.h"

#include <algorithm>

namespace cli {
namespace {

constexpr std::string_view kLifecycles[] = {"prestart",  "prestart sidecar",  "main",
                                            "poststart", "poststart sidecar", "poststop"};

ShownTask shown_task(const core::model::TaskGroup* group, const std::string& name,
                     const core::model::TaskState& state) {
  ShownTask out{name, "main", state, {}};
  if (group == nullptr) return out;
  const auto task = std::ranges::find(group->tasks, name, &core::model::Task::name);
  if (task == group->tasks.end()) return out;
  if (task->lifecycle)
    out.lifecycle = task->lifecycle->hook.text() + (task->lifecycle->sidecar ? " sidecar" : "");
  for (const auto& mount : task->volume_mounts) {
    const auto volume = group->volumes.find(mount.volume);
    if (volume == group->volumes.end()) continue;
    out.mounted.push_back(volume->second);
    out.mounted.back().read_only |= mount.read_only;
  }
  return out;
}

}  // namespace

std::vector<ShownTask> shown_tasks(const core::model::Allocation& alloc) {
  std::vector<ShownTask> out;
  for (const auto& [name, state] : alloc.task_states.unpack())
    out.push_back(shown_task(alloc.job->group(alloc.task_group), name, state));
  std::ranges::stable_sort(
      out, {}, [](const ShownTask& task) { return std::ranges::find(kLifecycles, task.lifecycle); });
  return out;
}

}  // namespace cli
