// SPDX-License-Identifier: MPL-2.0
// `node allow maintenance`.
#pragma once

#include <string>

#include "cli/call.h"

namespace cli::maintenance {

// `state_dir`: that of the client, or of a server without one. If it is empty, the only running agent is
// meant.
core::Status change_permission(const Call& call, const std::string& state_dir, bool given);
bool has_permission(const std::string& state_dir);
// The same without a running agent.
bool is_allowed_in(const std::string& state_dir);

}  // namespace cli::maintenance
