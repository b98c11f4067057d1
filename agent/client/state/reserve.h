// SPDX-License-Identifier: MPL-2.0
// Disk space that the client holds back in a file, for its database when tasks have filled the disk. It is
// given up in small parts, because the task that filled the disk may take whatever is freed. Blocking;
// single-threaded.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/result.h"

namespace agent::client {

class DiskReserve {
 public:
  explicit DiskReserve(const std::string& state_dir) : directory_(state_dir), path_(state_dir + "/reserve") {}

  // Takes back what is missing, if the disk has room to spare. True if the reserve is whole and there is
  // room.
  bool refill() const;
  // Both free a part, and return false if none is left. Some parts are kept for the start of an agent.
  bool spend_on_save() const;
  bool spend_on_start() const { return spend(0); }
  // Whether a full disk is the cause of the error. SQLite does not always say so.
  bool is_full(const core::Error& error) const;

 private:
  bool spend(std::int64_t kept) const;
  std::int64_t free_bytes() const;

  std::string directory_, path_;
};

}  // namespace agent::client
