// SPDX-License-Identifier: MPL-2.0
// Measures the directory of a volume for the node's inventory. Blocking.
#pragma once

#include <string>

#include "agent/client/paths/beneath.h"
#include "core/features/volumes/client/snapshots/snapshotter.h"

namespace agent::client {

// `place`: that of `path`.
core::Result<core::client::snapshots::Snapshotter::Measured> measure_directory(const std::string& path,
                                                                               const paths::Place& place,
                                                                               bool is_stray);

}  // namespace agent::client
