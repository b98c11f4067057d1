// SPDX-License-Identifier: MPL-2.0
// Shows what the check of a release (core/features/ingress/release) has found. Logs are read here, with the
// user's rights, since the servers store neither a task's output nor a visitor's path.
#pragma once

#include <set>

#include "cli/call.h"

namespace cli {

// Prints the failure and the warnings of the job's version with this modify index. True if it has failed.
bool print_release_outcome(const Call& call, const core::model::JobKey& job, core::Index version);
// Returns once the check of none of these groups is undecided. Errc::timeout after the deadline.
core::Status await_release_checks(const Call& call, const core::model::JobKey& job,
                                  const std::set<std::string>& groups,
                                  std::optional<core::WallTime> deadline);

}  // namespace cli
