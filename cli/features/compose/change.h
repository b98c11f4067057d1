// SPDX-License-Identifier: MPL-2.0
// All writes of one `up` or `down`. The command plans them without changing the project, and hands them to
// the servers in one request, so it may be killed at any moment.
#pragma once

#include "cli/features/compose/project/lock.h"
#include "cli/features/compose/stack.h"

namespace cli::compose {

using project::await_unlock;
using project::Deadline;
using project::only_exclusive;

struct JobVersion {
  ReadJob file;
  core::Index replaces;  // the modify index of the registered job, or 0 if there is none
};

struct ProjectChange {
  core::model::ProjectVerb verb = core::model::ProjectVerb::up;
  std::string project = {};
  core::Index base = {};  // the modify index of the project's job from which the change was planned
  std::vector<JobVersion> jobs = {};
  project::Variables variables = {};
  core::model::ProjectWork work = {};                // apply_change() adds the volumes
  std::vector<project::ProjectVolume> volumes = {};  // also those that are kept, which are only named
  std::vector<JobVersion> deferred_jobs = {};        // registered if all volumes were deleted
  core::model::ProjectIntent intent = {};

  // Adds a version of the project's job that changes these services, as submit_change() would register it.
  core::Status add_version(const core::compose::Progress& now, const Names& services, core::model::Job next);
};

struct AppliedChange {
  int code = 0;                 // 1 if a volume was not deleted
  std::string evaluation = {};  // these two are of the last version of the project's job, if there is one
  core::Index version = {};
  bool stored_variables = false;  // otherwise the caller stores them
};
// Returns when the containers have stopped and the volumes are deleted. Errc::in_use: the project is locked
// or has changed, so the caller has to plan again.
//
// The command sends the requests one by one if the change is too large for one request, or if the token
// lacks the right for a part of it.
core::Result<AppliedChange> apply_change(const Call& call, ProjectChange change, Deadline deadline = {});

// Deletes the volumes, and continues if one cannot be deleted. Returns the exit code.
int delete_volumes(const Call& call, const std::vector<project::ProjectVolume>& volumes, bool dry);

// ---- renewal.cpp: `up -V`; see core/features/compose/job/renewal.h ----

// Adds to the change what stops the services and moves their anonymous volumes to the trash. `next` is the
// version that starts them again, on their nodes. `running` is null if the project is not running.
core::Status plan_renewal(const Call& call, const core::compose::Progress* running, const Names& services,
                          core::model::Job& next, ProjectChange& change);
// Whether an `up -V` has stopped services of the job, and has not started them again.
bool is_renewing(const core::model::Job& job);
// Completes or rolls back an interrupted renewal, before the `selected` services start. Selected services
// that are not in `resumed` are skipped, since this command renews them anyway. Returns the services that
// need new containers.
core::Result<Names> settle_renewal(const Call& call, const core::model::Job& registered,
                                   const Names& selected, const Names& resumed, bool dry_run);

// down.cpp: the anonymous volumes of the services, and the volumes for the VOLUMEs of their images.
core::Result<std::vector<project::ProjectVolume>> anonymous_volumes(const Call& call, const Stack& stack,
                                                                    const Names& services);

}  // namespace cli::compose
