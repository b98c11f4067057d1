// SPDX-License-Identifier: MPL-2.0
// Compares files with checksums such as "sha256:<hex>".
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.h"

namespace agent::client {

// The checksum of the whole file, in lower-case hex. `type`: "md5", "sha1", "sha256" or "sha512".
core::Result<std::string> checksum_of(int file, const std::string& type);
// Errc::corrupt if the checksum differs.
core::Status compare_checksum(int file, const std::string& type, std::string_view wanted);
// Finds a file's checksum in a list in the format of sha256sum and similar programs. The type follows from
// the length: "sha256:<hex>".
core::Result<std::string> find_checksum(std::string_view list, std::string_view file_name);

}  // namespace agent::client
