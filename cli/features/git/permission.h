// SPDX-License-Identifier: MPL-2.0
// `nomad node allow builds`.
#pragma once

#include "cli/call.h"

namespace cli::git {

core::Status allow_builds(const Call& call, const std::string& state_dir, bool given);
bool allows_builds(const std::string& state_dir);

}  // namespace cli::git
