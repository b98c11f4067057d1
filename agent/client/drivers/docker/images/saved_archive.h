// SPDX-License-Identifier: MPL-2.0
// Reads the blobs of a pushed image as the archive that `docker save` would write, without making a file. The
// image has only the given name in it, so a push cannot replace another image in the engine.
#pragma once

#include <deque>

#include "agent/client/drivers/images/supply.h"
#include "net/uv/pipe.h"

namespace agent::client::images {

class SavedArchive {
 public:
  static core::Result<std::shared_ptr<SavedArchive>> open(const Supplied& image, const std::string& name);

  std::size_t bytes() const { return bytes_; }
  // Empty at the end, and if a file cannot be read.
  core::Bytes next();

 private:
  struct Part {
    core::Bytes text = {};
    std::optional<net::uv::Descriptor> file = {};
    std::uint64_t left = 0;  // of the file
  };
  void add_text(core::Bytes text);

  std::deque<Part> parts_;
  std::size_t bytes_ = 0;
};

}  // namespace agent::client::images
