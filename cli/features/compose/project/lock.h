// SPDX-License-Identifier: MPL-2.0
// Waits for a project's lock, which the servers hold (core/features/compose/server/lock.h).
#pragma once

#include <functional>
#include <set>

#include "cli/call.h"
#include "core/features/compose/model/operation.h"

namespace cli::project {

using Deadline = std::optional<core::WallTime>;

core::Result<core::model::ProjectStatus> project_status(const Call& call, const std::string& project);
// Reads the status until `is_done` returns true or an error, also across an election.
core::Status poll_project(
    const Call& call, const std::string& project,
    const std::function<core::Result<bool>(const core::model::ProjectStatus&)>& is_done);

struct LockWait {
  Deadline deadline = {};
  bool dry_run = false;  // only say whom the command would wait for
  // Unset: every migration counts. Otherwise only one that is, or depends on, one of these services.
  std::optional<std::set<std::string>> services = {};
};
// Says who holds the lock, and waits until it is free. Returns true if it has waited: the caller must then
// read the project again.
core::Result<bool> await_unlock(const Call& call, const std::string& project, const LockWait& wait);
// For a command that may end a migration, but must not meet the deletion of volumes.
inline LockWait only_exclusive(Deadline deadline = {}, bool dry_run = false) {
  return {deadline, dry_run, std::set<std::string>()};
}

}  // namespace cli::project
