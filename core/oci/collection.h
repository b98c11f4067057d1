// SPDX-License-Identifier: MPL-2.0
// Which images a node removes.
#pragma once

#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/time.h"

namespace core::oci {

struct ListedImage {
  std::string name, digest;
  std::uint64_t bytes = 0;  // unpacked, with the layers that it shares
  Timestamp last_used;
  bool in_use = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &ListedImage::name);
    visit("Digest", &ListedImage::digest);
    visit("Bytes", &ListedImage::bytes);
    visit("LastUsed", &ListedImage::last_used);
    visit("InUse", &ListedImage::in_use);
  }
};

// Those that no task has used for `delay`. While the disk is short of room, at least the one that was used
// longest ago: the caller looks again afterwards.
std::vector<ListedImage> images_to_remove(std::vector<ListedImage> all, WallTime now, Duration delay,
                                          bool disk_short);

}  // namespace core::oci
