// SPDX-License-Identifier: MPL-2.0
#include "core/oci/collection.h"

#include <algorithm>

namespace core::oci {

std::vector<ListedImage> images_to_remove(std::vector<ListedImage> all, WallTime now, Duration delay,
                                          bool disk_short) {
  std::erase_if(all, [](const ListedImage& image) { return image.in_use; });
  std::ranges::sort(all, {}, &ListedImage::last_used);
  const auto is_old = [&](const ListedImage& image) {
    return delay == Duration::zero() || now - image.last_used.at >= delay;
  };
  const auto old = static_cast<std::size_t>(std::ranges::count_if(all, is_old));
  all.resize(std::min(all.size(), std::max<std::size_t>(old, disk_short ? 1 : 0)));
  return all;
}

}  // namespace core::oci
