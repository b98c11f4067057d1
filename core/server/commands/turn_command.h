// SPDX-License-Identifier: MPL-2.0
// A command about restarts that follow a changed template; see core/server/types.h and core/leader/turns.h.
#pragma once

#include <string>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/base/id.h"
#include "core/model/caller.h"

namespace core::server {

// A client asks whether an allocation may restart now, and again until it works with its new files. Writes
// nothing. Errc::conflict: not yet.
struct TakeTurn {
  static constexpr const char* kName = "Alloc.TakeTurn";
  static constexpr std::uint16_t kMethod = 95;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr auto kCaller = model::Caller::node;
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
