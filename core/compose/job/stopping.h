// SPDX-License-Identifier: MPL-2.0
// Stops and starts single services in the next version of a project's job. A stopped service is a group with
// the count 0.
#pragma once

#include "core/compose/job/progress.h"

namespace core::compose {

// A key of the meta of a stopped group, with its earlier count or "global".
inline constexpr const char* kStoppedMeta = "compose_stopped";
// How many instances it had; 0 if it is not stopped.
std::int64_t stopped_count(const model::TaskGroup& group);

// Errc::invalid if a service shares its group with one that is not named.
Status stop_groups(const std::set<std::string>& services, model::Job& next);
// Starts those that are stopped, have ended, or were left unfinished by a failed deployment.
void start_groups(const Progress& now, const std::set<std::string>& services, model::Job& next);
// Each version of a job runs its ended groups again. This stops them instead, except those of `services`.
// Returns whether there were any.
bool keep_ended(const Progress& now, const std::set<std::string>& services, model::Job& next);
// A group that waits for one which `next` stops or removes would start. This stops it too. Errc::conflict if
// an older version of it runs.
Status hold_dependents(const Progress& now, model::Job& next);
// Removes those that are stopped or have ended, and returns their names.
std::set<std::string> remove_stopped(const Progress& now, const std::set<std::string>& services,
                                     model::Job& next);

}  // namespace core::compose
