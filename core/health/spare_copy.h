// SPDX-License-Identifier: MPL-2.0
// A copy of a host volume off its node.
#pragma once

#include <string>

#include "core/base/fields.h"
#include "core/base/time.h"

namespace core::health {

struct SpareCopy {
  std::string name = {};     // "backup 1a2b3c4d"
  Timestamp time = {};       // later writes are not in it; unset: it is renewed all the time
  std::string command = {};  // makes it the volume, once the node is down
  std::string doubt = {};    // why it may be of no use, such as a down standby; mostly empty
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &SpareCopy::name);
    visit("Time", &SpareCopy::time);
    visit("Command", &SpareCopy::command);
    visit("Doubt", &SpareCopy::doubt);
  }
  // With its time, or with its age if `now` is set. A text that is stored must not have an age.
  std::string text(WallTime now = {}) const;
};

}  // namespace core::health
