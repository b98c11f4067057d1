// SPDX-License-Identifier: MPL-2.0
// Recognizes the jobs that were made of Compose files. Where Docker Compose and Nomad differ, they follow
// Docker Compose.
#pragma once

#include "core/model/job/job.h"

namespace core::model {

// A key of the job's meta, with the project's name.
inline constexpr const char* kProjectMeta = "compose_project";
// A further key for the job of `compose run`, with the service's name.
inline constexpr const char* kOneOffMeta = "compose_run";

// Unless a node sets max_kill_timeout. The move of a volume waits 15 minutes for a task to stop.
inline constexpr Duration kGracePeriodMax = 10min;

inline bool is_from_compose(const Job& job) { return job.meta.contains(kProjectMeta); }
inline bool is_compose_run(const Job& job) { return job.meta.contains(kOneOffMeta); }
inline bool is_compose_project(const Job& job) { return is_from_compose(job) && !is_compose_run(job); }

}  // namespace core::model
