// SPDX-License-Identifier: MPL-2.0
// Runs queued work on the loop, a few milliseconds of it in each turn. Thousands of nodes may ask for a long
// list at the same moment. In one turn that would take seconds, and Raft would lose its leader meanwhile.
#pragma once

#include <deque>
#include <functional>
#include <utility>

#include "net/uv/loop.h"

namespace agent::server {

class TimeSlices {
 public:
  explicit TimeSlices(net::uv::Loop& loop) : loop_(loop), turn_(loop, [this] { run(); }) {}

  // Work runs in the order in which it was added, and must not destroy this object.
  void add(std::function<void()> work) {
    queue_.push_back(std::move(work));
    turn_.schedule();
  }

 private:
  static constexpr core::Duration kSlice = std::chrono::milliseconds(5);

  void run() {
    const auto until = loop_.now() + kSlice;
    while (!queue_.empty()) {
      const auto work = std::move(queue_.front());
      queue_.pop_front();
      work();
      if (loop_.now() >= until) break;
    }
    if (!queue_.empty()) turn_.schedule();
  }

  net::uv::Loop& loop_;
  std::deque<std::function<void()>> queue_;
  net::uv::Deferred turn_;
};

}  // namespace agent::server
