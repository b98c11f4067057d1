// SPDX-License-Identifier: MPL-2.0
// Returns memory to the system after large requests. Allocators keep the free memory between live objects,
// and an agent should be as small after a busy minute as before.
#pragma once

#include <cstdint>

#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent {

class SpareMemory {
 public:
  explicit SpareMemory(net::uv::Loop& loop);

 private:
  void look();

  net::uv::Loop& loop_;
  std::uint64_t kept_;  // bytes, when memory was last given back
  net::uv::Timer timer_;
};

}  // namespace agent
