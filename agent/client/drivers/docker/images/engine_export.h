// SPDX-License-Identifier: MPL-2.0
// Reads the archive that an engine has saved of one image, and leaves its blobs. Blocking.
#pragma once

#include "agent/client/drivers/images/export.h"

namespace agent::client::docker {

struct SavedByEngine {
  std::string directory;
  std::string id, digest;  // in the engine, and in the registry
  bool podman = false;
  std::uint64_t bytes_max = 0;
};

// Appends to the archive, which then has `total` bytes.
core::Status append_saved(const SavedByEngine& image, core::ByteView piece, std::uint64_t total);
// Errc::corrupt if the archive is not that of the image.
core::Result<core::model::ImageContent> unpack_saved(const SavedByEngine& image);

}  // namespace agent::client::docker
