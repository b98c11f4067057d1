// SPDX-License-Identifier: MPL-2.0
// The end of `up` for routed services, whose containers may be healthy although their release fails.
#pragma once

#include "cli/features/compose/up.h"

namespace cli::compose {

// Waits for the checks of the selected services, unless `up` only waits for their start, and prints what they
// have found. Returns the command's exit code.
core::Result<int> conclude_release(const Call& call, const RolledOut& done, const Rollout& how);

}  // namespace cli::compose
