// SPDX-License-Identifier: MPL-2.0
// Services with `x-schedule`. Each is a periodic job of its own, which is translated like that of `compose
// run`. The project's job keeps a group for it, with the count 0 and kScheduleMeta. So pins, orphans and
// volumes are handled as for any service, and the project's job says which periodic jobs should exist.
#pragma once

#include <set>

#include "core/features/compose/read/node.h"
#include "core/model/job/job.h"

namespace core::compose {

// A meta key of the placeholder group and of the periodic job. Its value is the cron expression and the time
// zone.
inline constexpr const char* kScheduleMeta = "compose_schedule";

bool has_schedule(const Node& service);
inline bool is_scheduled(const model::TaskGroup& group) { return group.meta.contains(kScheduleMeta); }
// The scheduled services of a project's job. Empty if the job is stopped.
std::set<std::string> scheduled_services(const model::Job& job);

// The id of a service's periodic job, or the prefix of all such ids if `service` is empty. It is unambiguous
// because a project's name has no dot.
inline std::string schedule_job_id(const std::string& project, const std::string& service = "") {
  return project + ".schedule." + service;
}
// The services whose periodic job, or a run of it, is in `job_ids`, but which `job` does not schedule. `job`
// may be null.
std::set<std::string> stale_schedules(const std::string& project, const std::vector<std::string>& job_ids,
                                      const model::Job* job);

}  // namespace core::compose
