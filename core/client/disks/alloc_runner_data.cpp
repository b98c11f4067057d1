// SPDX-License-Identifier: MPL-2.0
// Whether an allocation takes the data of its predecessor, and keeps it for a successor.
#include "core/client/alloc_runner.h"

namespace core::client {

bool AllocRunner::inherits() const {
  const auto* placed = group();
  if (alloc_->previous_allocation->empty() || placed == nullptr || !placed->ephemeral_disk) return false;
  const auto& disk = *placed->ephemeral_disk;
  return (disk.sticky || disk.migrate) && !begun();
}

bool AllocRunner::hands_data_on() const {
  namespace desired = model::desired;
  const auto& why = *alloc_->desired_description;
  return inherits() && !remove_wanted_ && alloc_->server_terminal() &&
         (why == desired::kUpdating || why == desired::kMigrating || why == desired::kRescheduled);
}

}  // namespace core::client
