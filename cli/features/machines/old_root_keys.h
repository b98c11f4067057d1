// SPDX-License-Identifier: MPL-2.0
// The warning for a snapshot that is older than the last replacement of the CA.
#pragma once

#include "cli/call.h"

namespace cli::enroll {

// Prints nothing if the servers lack the route for CA rotations, or if the token may not read it.
void warn_of_old_root_keys(const Call& call, const std::string& path);

}  // namespace cli::enroll
