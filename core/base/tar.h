// SPDX-License-Identifier: MPL-2.0
// Writes tar archives (POSIX.1-1988, "ustar") of plain files that belong to root.
#pragma once

#include <string>
#include <string_view>

#include "core/base/time.h"

namespace core {

// The blocks of one file. REQUIRES: at most 100 bytes of name.
std::string tar_file(std::string_view name, std::string_view content, unsigned mode, WallTime modified);
// The blocks that end an archive.
std::string tar_end();

}  // namespace core
