// SPDX-License-Identifier: MPL-2.0
// A barrier that waits for a leader as long as a write does, for the steps that come before a write is
// submitted. ServerDriver::barrier() fails at once while there is no leader.
#pragma once

#include <vector>

#include "agent/server/server_driver.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

namespace agent::server {

class HeldBarrier {
 public:
  // Both outlive it.
  HeldBarrier(net::uv::Loop& loop, ServerDriver& driver);

  // Done when this server has applied all writes and changes of the configuration that were acknowledged.
  void pass(net::uv::Done<core::Unit> done);

 private:
  struct Held {
    core::Instant until;
    net::uv::Done<core::Unit> done;
  };
  void ask(Held held);

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  std::vector<Held> held_;
  net::uv::Timer again_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
