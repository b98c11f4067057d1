// SPDX-License-Identifier: MPL-2.0
// Fetches the values that the cluster stores for a project (core/features/compose/stored_env.h).
#pragma once

#include "cli/features/compose/project/requests.h"
#include "core/features/compose/read/read.h"
#include "core/model/access/variable.h"

namespace cli::project {

// With the exact values, which must not be printed as they are. No items and the index 0 if there is none.
core::Result<core::model::OpenVariable> exact_variable(const Call& call, const std::string& path);

enum class EnvAccess : std::uint8_t {
  read,
  skipped,  // the command does not depend on the values, or goes on without the cluster
  denied,   // the project lacks values, and the token may not read the stored ones
};
enum class EnvUse : std::uint8_t {
  offline,  // the command also works without a cluster
  inspect,
  deploy,  // check_env_access() applies
};

// Fills `options.stored`, with one request if the files can use such values. A deployment asks even if it has
// all values itself, so that its job gets the note.
core::Result<EnvAccess> add_stored_env(const Call& call, core::compose::ReadOptions& options,
                                       const core::compose::Files& files, EnvUse use);

// Refuses to deploy empty or default values over a job that was deployed with stored ones.
core::Status check_env_access(const Call& call, EnvAccess access,
                              const std::optional<core::model::Job>& registered);

}  // namespace cli::project
