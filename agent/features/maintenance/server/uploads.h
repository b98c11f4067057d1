// SPDX-License-Identifier: MPL-2.0
// The files that `cluster upgrade` has sent to this server. All of this blocks.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/result.h"

namespace agent::server {

class Uploads {
 public:
  explicit Uploads(const std::string& data_dir) : folder_(data_dir + "/programs") {}

  // Returns how many bytes the file has now. It counts only once it has all `total`, and they have this
  // digest.
  core::Result<std::uint64_t> append(const std::string& digest, std::uint64_t offset, std::uint64_t total,
                                     core::ByteView bytes) const;
  core::Result<core::Bytes> piece(const std::string& digest, std::uint64_t offset) const;
  // Deletes the other files, unless they have changed within `spared`.
  void keep_only(const std::vector<std::string>& digests, core::Duration spared) const;

 private:
  std::string folder_;
};

// SHA-256 in hex.
core::Result<std::string> digest_of_file(const std::string& path);

}  // namespace agent::server
