// SPDX-License-Identifier: MPL-2.0
// How much disk a node offers to the scheduler when its agent starts.
#pragma once

#include <cstdint>

#include "core/client/records.h"

namespace core::client {

struct DiskOffer {
  std::int64_t mb = 0;
  bool remember = false;  // for the next start
};
// What running allocations have written is missing from the free space, but the scheduler counts their
// reservations too. So the node keeps its earlier offer, as far as these explain the difference.
// `remembered_mb`: 0 if there is none.
DiskOffer disk_to_offer(std::int64_t free_mb, std::int64_t remembered_mb, const Restored& restored);

}  // namespace core::client
