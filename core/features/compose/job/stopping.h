// SPDX-License-Identifier: MPL-2.0
// Stops and starts single services in the next version of a project's job. A stopped service is a group with
// the count 0. Its instances start again on the nodes that have their containers.
#pragma once

#include "core/features/compose/job/progress.h"
#include "core/model/alloc/kept_container.h"

namespace core::compose {

using model::stopped_count;

// Stops the services' groups in `next`. Errc::invalid if one of the services shares its group with a service
// that is not among them.
Status stop_groups(const Progress& now, const std::set<std::string>& services, model::Job& next);
// Starts those of the services that are stopped, have exited, or were left unfinished by a failed deployment.
void start_groups(const Progress& now, const std::set<std::string>& services, model::Job& next);
// Makes the instances of the group start again, whatever their state is.
void restart_group(const Progress& now, model::TaskGroup& group);
// A warning for each instance of the services that could not be placed on the node that has its container.
std::vector<std::string> displaced_instances(const Progress& now, const std::set<std::string>& services);
// A new version of a job would run its exited groups again. This stops them in `next` instead, except the
// groups of `services`. Returns whether it stopped any.
bool keep_ended(const Progress& now, const std::set<std::string>& services, model::Job& next);
// Stops each waiting group whose dependency `next` stops or removes, since it would otherwise start without
// that dependency. Errc::conflict if an older version of the waiting group is running.
Status hold_dependents(const Progress& now, model::Job& next);
// Removes from `next` those of the services that are stopped or have exited, and returns their names.
std::set<std::string> remove_stopped(const Progress& now, const std::set<std::string>& services,
                                     model::Job& next);

}  // namespace core::compose
