// SPDX-License-Identifier: MPL-2.0
// The only code that removes the data of a volume from its place.
#pragma once

#include <optional>
#include <string>

#include "core/features/volumes/client/disk.h"
#include "core/features/volumes/model/orders.h"

namespace core::client::volumes {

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
  // erases the sources of moves.
  Status tidy(const model::NodeOrders& orders);

  static std::string entry_id(const model::DynamicHostVolume& volume, std::string_view cause);

 private:
  Status leave_tombstone(model::VolumeMark copy);

  Disk& disk_;
  WallTime now_;
};

}  // namespace core::client::volumes
