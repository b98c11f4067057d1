// SPDX-License-Identifier: MPL-2.0
// A command about restarts that follow a changed template; see core/server/types.h and core/leader/turns.h.
#pragma once

#include <string>

#include "core/base/fields.h"
#include "core/base/id.h"

namespace core::server {

// A client asks whether an allocation may restart now, and again until it works with its new files. Writes
// nothing. Errc::conflict: not yet.
struct TakeTurn {
  static constexpr const char* kName = "Alloc.TakeTurn";
  NodeId node;
  std::string secret_id;
  AllocId alloc;
  bool has_one = false;  // it has its turn
  bool over = false;     // it works again
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &TakeTurn::node);
    visit("SecretID", &TakeTurn::secret_id);
    visit("AllocID", &TakeTurn::alloc);
    visit("HasOne", &TakeTurn::has_one);
    visit("Over", &TakeTurn::over);
  }
};

}  // namespace core::server
