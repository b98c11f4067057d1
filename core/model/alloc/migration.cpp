// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/migration.h"

namespace core::model {

MigrateStrategy migrate_of(const Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  auto out = group != nullptr && group->migrate ? *group->migrate : MigrateStrategy{};
  if (out.healthy_deadline <= Duration::zero()) out.healthy_deadline = MigrateStrategy{}.healthy_deadline;
  return out;
}

bool is_replacement(const Allocation& alloc) {
  return !alloc.previous_allocation->empty() && alloc.job && alloc.job->type == JobType::service &&
         !alloc.job->everywhere(alloc.task_group);
}

bool awaits_verdict(const Allocation& alloc) { return is_replacement(alloc) && !alloc.health.healthy; }

}  // namespace core::model
