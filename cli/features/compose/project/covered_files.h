// SPDX-License-Identifier: MPL-2.0
// A read-only folder can contain the data folder of another mount. No service sees that copy of the data.
#pragma once

#include "cli/call.h"
#include "core/features/compose/job/translate.h"

namespace cli::project {

// Removes the files from uploaded folders over which each of their services mounts a volume. A job that would
// otherwise be unchanged keeps them, since release 0.5 has uploaded them.
core::Status leave_out_covered(const Call& call, core::compose::Translation& next);

}  // namespace cli::project
