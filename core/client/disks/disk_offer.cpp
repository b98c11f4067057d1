// SPDX-License-Identifier: MPL-2.0
#include "core/client/disks/disk_offer.h"

#include <algorithm>

namespace core::client {

DiskOffer disk_to_offer(std::int64_t free_mb, std::int64_t remembered_mb, const Restored& restored) {
  if (restored.allocs.empty() || remembered_mb <= free_mb) return {free_mb, true};
  std::int64_t reserved_mb = 0;
  for (const auto& one : restored.allocs)
    if (!one.alloc->server_terminal()) reserved_mb += one.alloc->shared->disk_mb;
  return {std::min(remembered_mb, free_mb + reserved_mb), false};
}

}  // namespace core::client
