// SPDX-License-Identifier: MPL-2.0
// Removes a directory with all its content. Nothing outside is touched, even if tasks change the directory
// meanwhile: directories are opened relative to their parent's descriptor, symbolic links are removed but not
// followed, and mounted file systems are not entered.
#pragma once

#include <string>

#include "core/base/result.h"

namespace agent::client::paths {

// Removes the entry `name` of the directory. No error if it does not exist.
core::Status remove_tree(int directory, const std::string& name);
// The same for a path whose parent is trusted.
core::Status remove_tree(const std::string& path);

}  // namespace agent::client::paths
