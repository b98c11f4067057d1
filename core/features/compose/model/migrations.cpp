// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/model/migrations.h"

#include <algorithm>

#include "core/features/compose/job_kind.h"
#include "core/model/job/depends_on.h"

namespace core::model {
namespace {

bool is_at_work(const Allocation& alloc) {
  if (alloc.terminal() || alloc.client_status == ClientStatus::unknown) return false;
  const auto tasks = alloc.task_states.unpack();
  return tasks.empty() || std::ranges::any_of(tasks, [](const auto& named) {
           const auto& task = named.second;
           return task.state == TaskStatus::running ||
                  (task.state == TaskStatus::pending && task.restarts == 0);
         });
}

}  // namespace

std::set<std::string> migrations_of(const Job& job) {
  std::set<std::string> out;
  if (job.stop || !is_compose_project(job)) return out;
  for (const auto& group : job.groups)
    for (const auto& text : group.depends_on) {
      const auto awaited = read_dependency(text);
      if (!awaited || awaited->state != GroupState::complete) continue;
      if (const auto* other = job.group(awaited->group); other != nullptr && other->count != 0)
        out.insert(other->name);
    }
  return out;
}

std::set<std::string> running_migrations(const Job& job, const std::vector<AllocPtr>& allocs) {
  const auto migrations = migrations_of(job);
  std::set<std::string> out;
  for (const auto& alloc : allocs)
    if (migrations.contains(alloc->task_group) && is_at_work(*alloc)) out.insert(alloc->task_group);
  return out;
}

}  // namespace core::model
