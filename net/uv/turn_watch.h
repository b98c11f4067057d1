// SPDX-License-Identifier: MPL-2.0
// Measures the turns of a loop: from its first event until it looks for events again. A loop has at most one.
#pragma once

#include <functional>

#include "net/uv/handle.h"
#include "net/uv/loop.h"

namespace net::uv {

class TurnWatch {
 public:
  struct Begin;
  struct End;

  // Does not keep the loop alive.
  TurnWatch(Loop& loop, std::function<void(core::Duration length)> on_turn);
  ~TurnWatch();

 private:
  Owned<Begin> begin_;
  Owned<End> end_;
};

}  // namespace net::uv
