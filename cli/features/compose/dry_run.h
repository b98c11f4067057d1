// SPDX-License-Identifier: MPL-2.0
// What `up -dry-run` concludes from a plan, in place of the registration and the wait that it leaves out.
#pragma once

#include "cli/features/compose/stack.h"

namespace cli::compose {

// The error with which the servers would refuse to register the planned job. Prints their warnings.
core::Status foresee_registration(const Call& call, const Reply& plan);

// Prints which containers would get no node, and returns the exit code of `up`. `running` may be null.
core::Result<int> foresee_placement(const Call& call, const Reply& plan, const core::model::Job& next,
                                    const core::compose::Progress* running, const Names& services);

}  // namespace cli::compose
