// SPDX-License-Identifier: MPL-2.0
#include "core/client/task_life.h"

#include <algorithm>

namespace core::client {

const model::TaskGroup* group_of(const model::Allocation& alloc) {
  return alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group);
}

const model::Task* task_of(const model::Allocation& alloc, std::string_view name) {
  const auto* group = group_of(alloc);
  if (group == nullptr) return nullptr;
  const auto found = std::find_if(group->tasks.begin(), group->tasks.end(),
                                  [&](const auto& task) { return task.name == name; });
  return found == group->tasks.end() ? nullptr : &*found;
}

}  // namespace core::client
