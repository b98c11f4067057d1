// SPDX-License-Identifier: MPL-2.0
// Commands that wait for a project's lock, or build for long, reach the servers in any order. One that was
// begun earlier must not undo one that was begun later.
#pragma once

#include <set>

#include "core/features/compose/model/operation.h"

namespace core::compose {

// What a command knows of the project when it begins.
class Arrival {
 public:
  Arrival(WallTime at, const model::ProjectStatus& status);
  WallTime at() const { return at_; }
  // Errc::conflict if a command that was begun later has deployed or removed one of the `changed` groups.
  Status check_not_overtaken(const model::ProjectStatus& now, const std::set<std::string>& changed) const;

 private:
  WallTime at_;
  std::set<std::string> earlier_;  // operations that are older, whatever the clocks of their machines say
};

}  // namespace core::compose
