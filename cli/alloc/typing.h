// SPDX-License-Identifier: MPL-2.0
// Reads standard input on a thread. The descriptor stays in blocking mode, which other processes that share
// it may depend on.
#pragma once

#include <functional>

#include "net/uv/loop.h"
#include "net/uv/pipe.h"
#include "net/uv/worker.h"

namespace cli {

class Typing {
 public:
  // `take` gets each piece of input, and an empty one at end of file. If it returns false, reading pauses
  // until resume().
  Typing(net::uv::Loop& loop, std::function<bool(core::Bytes)> take);
  Typing(const Typing&) = delete;
  Typing& operator=(const Typing&) = delete;
  ~Typing();

  void resume();

 private:
  void read();

  std::function<bool(core::Bytes)> take_;
  bool reading_ = false, over_ = false;
  net::uv::Descriptor stop_, stopped_;  // a pipe: closing it wakes the thread
  net::uv::Worker worker_;
};

}  // namespace cli
