// SPDX-License-Identifier: MPL-2.0
// A pause between two polls of something that has no blocking query.
#pragma once

#include "core/base/time.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace cli {

inline void pause_for(core::Duration wait) {
  net::uv::Loop loop;
  net::uv::Timer timer(loop, [&loop] { loop.stop(); });
  timer.arm(loop.now() + wait);
  loop.run();
}

}  // namespace cli
