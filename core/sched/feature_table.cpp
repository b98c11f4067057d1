// SPDX-License-Identifier: MPL-2.0
#include "core/sched/feature_table.h"

#include "core/base/feature.h"

namespace core::sched {

Privileges privileges_of(const model::Job& job) {
  for (const auto* feature : features()) {
    if (feature->sched == nullptr) continue;
    for (const auto& row : feature->sched->privileged_jobs)
      if (job.ns == row.ns && (!row.type || job.type == *row.type) && job.id.text.starts_with(row.id_prefix))
        return row.privileges;
  }
  return {};
}

}  // namespace core::sched
