// SPDX-License-Identifier: MPL-2.0
// Gives an open file another name.
#pragma once

#include <string>

#include "core/base/result.h"

namespace agent::client::paths {

// `to` is a path of the agent's own. Fails between mounts.
core::Status hard_link(int file, const std::string& to);

}  // namespace agent::client::paths
