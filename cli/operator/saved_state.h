// SPDX-License-Identifier: MPL-2.0
// `operator snapshot save`, for commands that save the state before they change it.
#pragma once

#include <string>

#include "cli/call.h"

namespace cli {

// Writes a verified snapshot to a new file, and prints its name. `named` may be empty.
core::Status save_state(const Call& call, const std::string& named, bool stale);

}  // namespace cli
