// SPDX-License-Identifier: MPL-2.0
// Writes the cluster's names into the /etc/hosts of tasks, so that they resolve while the agent is stopped.
// They follow a marker comment at the end of the file. Blocking.
#pragma once

#include <string>

#include "core/base/result.h"

namespace agent::client {

// Returns `file` with `lines` after the marker comment. Names that the file defines before the marker are
// left out.
std::string with_cluster_names(const std::string& file, const std::string& lines);
// Changes the file in place, because tasks have mounted it. No error if there is none.
core::Status put_cluster_names(const std::string& path, const std::string& lines);

}  // namespace agent::client
