// SPDX-License-Identifier: MPL-2.0
// A thread with connections of its own, which sends a notice to some servers while its owner does not feed
// it.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "net/rpc/client_pool.h"

namespace net::rpc {

class Watchdog {
 public:
  // Called on the thread ten times a second, with the time since feed(). Returns the body, if one is due.
  using Notice = std::function<std::optional<core::Bytes>(core::Duration unfed)>;

  // REQUIRES: `options` has neither `vet` nor `dispatcher`.
  Watchdog(const uv::Loop& loop, PoolOptions options, Method method, core::Rng rng);
  ~Watchdog();

  // Also gives the thread a copy of the current keys and certificates. It starts with the first server.
  void feed(std::vector<uv::Address> servers, Notice notice);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace net::rpc
