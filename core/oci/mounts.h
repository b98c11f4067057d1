// SPDX-License-Identifier: MPL-2.0
// The mounts of a container, besides the kernel's file systems.
#pragma once

#include "core/oci/request.h"

namespace core::oci {

struct Mount {
  std::string type;    // "bind", "tmpfs", or "volume", which must become a bind before a runtime sees it
  std::string source;  // of a volume its name; empty: it ends with the container
  std::string target;
  Texts options = {};
  bool fill = false;  // a missing source of a bind becomes a directory; a new volume gets the image's files
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Type", &Mount::type);
    visit("Source", &Mount::source);
    visit("Target", &Mount::target);
    visit("Options", &Mount::options);
    visit("Fill", &Mount::fill);
  }

  bool has(std::string_view option) const;
};

// Returns the mounts of the request and the image's volumes, with parents before their children. Options that
// would make a mount something else are refused.
Result<std::vector<Mount>> mounts_of(const HostConfig& request, const ImageConfig& image);

}  // namespace core::oci
