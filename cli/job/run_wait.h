// SPDX-License-Identifier: MPL-2.0
// `job run -wait`: follows a batch job to its end.
#pragma once

#include "cli/call.h"

namespace cli {

// Prints the output of the allocations that were placed from this index on. Returns the exit code of the
// first task that has failed for good, 0 if none has, and 1 if the job was stopped or no task gave a code.
core::Result<int> wait_for_batch(const Call& call, const core::model::Job& job, core::Index version_index);

}  // namespace cli
