// SPDX-License-Identifier: MPL-2.0
// `compose up -data-from`: what the command asks of the cluster. See
// core/features/compose/decisions/project_copy.h.
#pragma once

#include <string>

#include "cli/features/compose/project/requests.h"
#include "core/features/compose/job/translate.h"

namespace cli::project {

// Makes `next` the job of a copy of `source`, and adds the warnings for that.
core::Status make_copy(const Call& call, const std::string& source,
                       const std::optional<core::model::Job>& registered, core::compose::Translation& next);

// Copies those volumes of `source` that the job creates under its own name. A volume that exists stays as it
// is.
core::Status copy_volumes(const Call& call, const std::string& source, const core::model::Job& job,
                          bool dry_run);

// Keeps `compose run` in a copy from writing to the original. `registered` is the project's job.
core::Status restrict_run_in_copy(const Call& call, const std::optional<core::model::Job>& registered,
                                  core::model::Job& run);

}  // namespace cli::project
