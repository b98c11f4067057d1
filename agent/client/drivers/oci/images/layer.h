// SPDX-License-Identifier: MPL-2.0
// Unpacks a layer: a tar archive, plain or compressed with gzip, zstd, bzip2 or xz. Needs root.
#pragma once

#include <string>

#include "core/base/result.h"

namespace agent::client::images {

// In a layer's directory: the paths of the directories that its archive has no entry for, each ended by a
// zero byte.
inline constexpr const char* kLayerImplied = "implied";
// In the same form, its hard links to files that it does not have: the path of each, then its target.
inline constexpr const char* kLayerLinks = "links";

// Creates `directory` with the archive's files. A child does the work: it has that directory as its root, no
// network, and only the capabilities to give files their owners and modes. Device files are left out.
// Errc::denied: a hard link or a whiteout leads out of the archive. Errc::corrupt, too_large, no_space.
core::Status unpack_confined(int archive, const std::string& directory, std::uint64_t bytes_max);

// Creates `directory` as a layer for executor/rootfs.h. It has the archive's device files, unless the agent
// may not create any, as in a user namespace.
core::Status unpack_layer(int archive, const std::string& directory, std::uint64_t bytes_max);

}  // namespace agent::client::images
