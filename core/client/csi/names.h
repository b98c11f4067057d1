// SPDX-License-Identifier: MPL-2.0
// Names of the directories in which a plugin mounts volumes.
#pragma once

#include <string>
#include <string_view>

#include "core/model/job/resources/csi.h"

namespace core::client::csi {

// Converts an id to a file name; characters that a file name cannot contain are replaced by their codes.
std::string file_name(std::string_view id);

// "rw-file-system-single-node-writer": a volume is staged separately for each use.
std::string use_of(const model::CsiClaim& claim);
// These paths are relative to the directory for the plugin's mounts.
std::string staging_path(std::string_view ns, std::string_view volume, std::string_view use);
std::string target_path(std::string_view alloc, std::string_view volume, std::string_view use);

}  // namespace core::client::csi
