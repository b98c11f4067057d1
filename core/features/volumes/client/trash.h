// SPDX-License-Identifier: MPL-2.0
// The only code that removes the data of a volume from its place.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "core/features/volumes/client/disk.h"
#include "core/features/volumes/model/orders.h"

namespace core::client::volumes {

// How many of the `available` bytes of copies are erased on a disk that lacks `missing`. None if they would
// make little difference: then something else has filled the disk, and that is when copies are needed.
std::uint64_t bytes_to_free(std::uint64_t missing, std::uint64_t available);

class Trash {
 public:
  Trash(Disk& disk, WallTime now) : disk_(disk), now_(now) {}

  // Moves a copy of "mkdir" to the trash, and leaves a tombstone. Another plugin deletes its copy, unless
  // that was replaced: then it stays. `cause`: see entry_id(); by default the time.
  Status put(const model::VolumeMark& copy, model::TrashReason reason, std::string_view cause = {});
  // Deletes the copy for good, and leaves a tombstone. REQUIRES: an operator has asked for that, or the copy
  // was never complete.
  Status erase(const model::VolumeMark& copy);
  // Erases the entries that have expired or that an operator has removed. If disk space is low, it also
  // erases redundant sources of moves, as far as that helps.
  Status tidy(const model::NodeOrders& orders);

  static std::string entry_id(const model::DynamicHostVolume& volume, std::string_view cause);

 private:
  Status leave_tombstone(model::VolumeMark copy);
  // The ids of the entries that go for space.
  std::set<std::string> to_evict(std::vector<model::TrashEntry> entries, const model::NodeOrders& orders);

  Disk& disk_;
  WallTime now_;
};

}  // namespace core::client::volumes
