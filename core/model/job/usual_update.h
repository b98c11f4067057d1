// SPDX-License-Identifier: MPL-2.0
#pragma once

#include "core/model/job/job.h"

namespace core::model {

// Defaults of the `update` block.
inline UpdateStrategy usual_update() {
  return {.stagger = 30s,
          .max_parallel = 1,
          .health_check = HealthSource::checks,
          .min_healthy_time = 10s,
          .healthy_deadline = 5min,
          .progress_deadline = 10min};
}

// The group's update block; without one, the default of Nomad 1.x: one at a time. Unset where updates need no
// deployment: batch and sysbatch jobs, and max_parallel = 0, which replaces everything at once.
inline std::optional<UpdateStrategy> update_of(const Job& job, const TaskGroup& group) {
  if (job.type != JobType::service && job.type != JobType::system) return std::nullopt;
  const auto& given = group.update ? *group.update : job.update;
  if (given == UpdateStrategy{}) return usual_update();
  if (given.max_parallel <= 0) return std::nullopt;
  return given;
}

}  // namespace core::model
