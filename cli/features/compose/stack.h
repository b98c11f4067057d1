// SPDX-License-Identifier: MPL-2.0
// A project as the cluster has it: its job, the jobs of `compose run`, and their containers.
#pragma once

#include <set>

#include "cli/call.h"
#include "cli/features/compose/project/requests.h"
#include "cli/features/compose/project/stored_env.h"
#include "core/features/compose/decisions/checkouts.h"
#include "core/features/compose/decisions/doubtful_orphans.h"
#include "core/features/compose/job/stopping.h"
#include "core/features/compose/job_kind.h"
#include "core/features/compose/read/project.h"
#include "core/model/alloc/alloc.h"

namespace cli::compose {

using Names = std::set<std::string>;

using project::registered_job;
using project::submit;

Names services_of(const core::model::Job& job);
// The error for a job that has the project's name, and was not made of a Compose file.
core::Error foreign_job(const std::string& name);
inline std::string not_running_text(const std::string& project) {
  return "Project " + core::quoted(project) + " is not running; 'nomad compose up' starts it";
}
// The error for a service that a command would have to add to a project that is deployed from git.
core::Error not_in_release(const std::string& project, const std::string& service);
core::Result<std::vector<std::string>> job_ids(const Call& call, const std::string& prefix);
// The ids of the jobs of `compose run` begin with this. A project's name has no dot.
inline std::string one_off_prefix(const std::string& project) { return project + ".run."; }
core::Result<std::vector<std::string>> one_off_jobs(const Call& call, const std::string& project);

struct Stack {
  std::string name;
  std::optional<core::compose::Project> files;  // unset if only the name was given
  std::optional<core::model::Job> job;
  core::compose::CheckoutVerdict checkout = {};  // only find_own_stack() judges the files
  project::EnvAccess env = project::EnvAccess::skipped;
  std::map<std::string, std::string> stored_env = {};  // with which `files` was read
};
enum class Profiles : std::uint8_t { all, selected };
// Finds the project for a command that acts on the running job. No files are needed if the project is named.
core::Result<Stack> find_stack(const Call& call, Profiles active = Profiles::all);
// The same for a command that changes the project. It refuses files that belong to another project of the
// same name.
core::Result<Stack> find_own_stack(const Call& call, Profiles active = Profiles::all);
// Says which services the command leaves alone, if any.
void warn_of_orphans(const Call& call, const Stack& stack);
// An error for the first name that neither the job nor the files have.
core::Status check_services(const Stack& stack, const std::vector<std::string>& names);

core::Result<std::vector<core::model::Allocation>> allocations_of(const Call& call, const std::string& job);

// One task of one allocation.
struct Container {
  enum class State : std::uint8_t { created, running, restarting, exited };

  core::model::Allocation alloc;
  std::string service;
  std::int64_t number = 1;  // among those of the service
  core::model::TaskState task;

  State state() const;
  bool has_started() const { return task.started_at.at.set(); }
  // The exit code of the last run that has ended. For a signal, it is 128 plus the signal's number.
  std::optional<int> exit_code() const;
};
// The same for one event; unset unless a run has ended with it.
std::optional<int> exit_code_in(const core::model::TaskEvent& event);
// The container number for an allocation's name: 3 for "shop.web[2]".
std::int64_t number_in(std::string_view name);
// Sorted by service and number. Without the allocations that others have replaced or that were stopped,
// except those of the stopped services of `registered`.
core::Result<std::vector<Container>> containers_of(const Call& call, const std::string& job,
                                                   const core::model::Job* registered = nullptr);

// A running container of the service that the command's first argument names. -index selects it by number.
core::Result<Container> running_container(const Call& call, const Stack& stack);
// REQUIRES: the job is as it is registered.
core::Result<core::compose::Progress> progress_of(const Call& call, core::model::Job job);
// Registers a change of these services, and leaves the others as they are, also those that have ended.
// Returns the evaluation.
core::Result<std::string> submit_change(const Call& call, const core::compose::Progress& now,
                                        const Names& services, core::model::Job next);
// lifecycle.cpp: starts the services and their dependencies as they are registered, and waits until they are
// healthy. Returns the exit code.
core::Result<int> start_registered(const Call& call, const core::model::Job& job, const Names& services);
// waiting.cpp: waits until the services' containers have exited, except on nodes that are down.
core::Status await_end(const Call& call, const std::string& project, const Names& services);
// Registers the services as stopped, unless they are already. Call await_end() next.
core::Status stop_services(const Call& call, const core::model::Job& job, const Names& services);
// down.cpp: moves the services' anonymous volumes and image volumes to the trash. Returns the exit code.
core::Result<int> delete_anonymous_volumes(const Call& call, const Stack& stack, const Names& services);
// down.cpp: removes services from a project with doubtful orphans, and waits until they have ended.
core::Status retire_services(const Call& call, const Stack& stack, const Names& services);
// down.cpp: stops the project's job and its schedules. If there are doubtful orphans, it stops only the other
// services.
core::Status stop_project(const Call& call, const Stack& stack);
// Stops the job, and waits until its containers have ended, but for those on nodes that are down.
core::Status stop_job(const Call& call, const std::string& id);
core::Status purge_job(const Call& call, const std::string& id);

inline constexpr core::Duration kPollInterval = std::chrono::milliseconds(200);

}  // namespace cli::compose
