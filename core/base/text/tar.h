// SPDX-License-Identifier: MPL-2.0
// Writes tar archives (POSIX.1-1988, "ustar") of plain files that belong to root.
#pragma once

#include <string>
#include <string_view>

#include "core/base/time.h"

namespace core {

// What comes before and after the content of a file. REQUIRES: at most 100 bytes of name.
std::string tar_header(std::string_view name, std::uint64_t size, unsigned mode, WallTime modified);
std::string tar_padding(std::uint64_t size);
// The blocks of one file.
std::string tar_file(std::string_view name, std::string_view content, unsigned mode, WallTime modified);
// The blocks that end an archive.
std::string tar_end();

}  // namespace core
