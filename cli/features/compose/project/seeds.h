// SPDX-License-Identifier: MPL-2.0
// Compares the project's writable files with the volumes that they seed, and leaves out of the job what those
// must not get: data moves in once, and only source is merged.
#pragma once

#include "cli/call.h"
#include "cli/common/job_file.h"
#include "core/features/compose/job/translate.h"

namespace cli::project {

struct SeedOptions {
  bool asks = false;    // before data moves in that a local container can write to
  bool refuses = true;  // source that was changed on both sides; false for a plan
  bool is_silent = false;
};
// Asks the nodes, and prints what they would remove, keep or ignore. It comes last before the job is planned
// and submitted, and only once for a translation. Errc::conflict if it refuses. Returns the services that
// need a new container to get their files.
core::Result<std::set<std::string>> settle_seeds(const Call& call, core::compose::Translation& next,
                                                 SeedOptions options);

// The same for the job file of `compose convert`, which is in `folder`.
core::Status settle_converted(const Call& call, ReadJob& file, const std::string& folder);

}  // namespace cli::project
