// SPDX-License-Identifier: MPL-2.0
// Copies and moves files between directories by descriptor. Links are not followed, and nothing outside is
// touched.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/result.h"

namespace agent::client {

struct CopyLimits {
  std::uint64_t files = 0, bytes = 0;  // what may still be copied
};

// Copies the rest of an open file.
core::Status copy_content(int from, int to, const std::string& shown, CopyLimits& limits);
// Copies a file, a link, or a directory with its content. Other kinds of files are skipped. Root's copies
// keep their owners.
core::Status copy_entry(int from, const std::string& name, int to, const std::string& new_name,
                        CopyLimits& limits);
// Moves the entry. Merges it into an existing directory, and replaces an existing file.
core::Status move_entry(int from, const std::string& name, int to, const std::string& new_name);
// Moves everything in a directory.
core::Status move_all(int from, int to);

}  // namespace agent::client
