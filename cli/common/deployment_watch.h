// SPDX-License-Identifier: MPL-2.0
// Lets a command add to the progress of a deployment that it follows, and stop following it.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace cli {

// Called about every two seconds while the deployment is active. Returns lines to print, or nothing to stop.
using DeploymentWatch = std::function<std::optional<std::vector<std::string>>()>;

}  // namespace cli
