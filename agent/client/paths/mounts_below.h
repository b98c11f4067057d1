// SPDX-License-Identifier: MPL-2.0
// Finds and detaches mounts in a directory that is to be removed, so that the mounted files are not deleted.
#pragma once

#include <string>
#include <vector>

namespace agent::client {

// Mount points at `path` or below it, as this process sees them; the newest first.
std::vector<std::string> mounts_below(const std::string& path);
// Whether something is mounted below the path. Also true if the mount table cannot be read.
bool may_have_submounts(const std::string& path);
// Whether something is mounted at exactly this path.
bool is_mounted(const std::string& path);
// Detaches them without changing the mounted files. Returns false if some are still mounted.
bool detach_mounts(const std::string& path);

}  // namespace agent::client
