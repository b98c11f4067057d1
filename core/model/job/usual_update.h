// SPDX-License-Identifier: MPL-2.0
#pragma once

#include "core/model/job/job.h"

namespace core::model {

// What an update block means that says nothing.
inline UpdateStrategy usual_update() {
  return {.stagger = 30s,
          .max_parallel = 1,
          .health_check = "checks",
          .min_healthy_time = 10s,
          .healthy_deadline = 5min,
          .progress_deadline = 10min};
}

}  // namespace core::model
