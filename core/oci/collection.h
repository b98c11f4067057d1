// SPDX-License-Identifier: MPL-2.0
// Chooses the images that a node removes.
#pragma once

#include <set>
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
  std::set<std::string> namespaces = {};  // whose tasks are known to have used it; not in the JSON
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &ListedImage::name);
    visit("Digest", &ListedImage::digest);
    visit("Bytes", &ListedImage::bytes);
    visit("LastUsed", &ListedImage::last_used);
    visit("InUse", &ListedImage::in_use);
  }
};

// Returns the images that no task has used for `delay`. While the disk is short of space, it returns at least
// the least recently used image, and the caller checks again afterwards.
std::vector<ListedImage> images_to_remove(std::vector<ListedImage> all, WallTime now, Duration delay,
                                          bool disk_short);

}  // namespace core::oci
