// SPDX-License-Identifier: MPL-2.0
// Stops and starts single services in the next version of a project's job. A stopped service is a group with
// the count 0. Its instances start again on the nodes that have their containers.
#pragma once

#include "core/features/compose/job/progress.h"
#include "core/model/alloc/kept_container.h"

namespace core::compose {

using model::stopped_count;

// Errc::invalid if a service shares its group with one that is not named.
Status stop_groups(const Progress& now, const std::set<std::string>& services, model::Job& next);
// Starts those that are stopped, have ended, or were left unfinished by a failed deployment.
void start_groups(const Progress& now, const std::set<std::string>& services, model::Job& next);
// Has the instances of the group start again, whatever their state is.
void restart_group(const Progress& now, model::TaskGroup& group);
// A warning for each instance of the services that has not found room on the node of its container.
std::vector<std::string> displaced_instances(const Progress& now, const std::set<std::string>& services);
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
