// SPDX-License-Identifier: MPL-2.0
// Runs two functions at the same time, on two threads. Used only to load a large state and to replay the log;
// the store starts no other threads. Data that both functions write must be split between them, or atomic.
#pragma once

#include <atomic>
#include <functional>

namespace store {

// Calls `mine` on this thread and `others` on a second one; returns when both are done.
void by_two(const std::function<void()>& mine, const std::function<void()>& others);

// Raised once by one thread. Another one that sees it raised also sees what was written before.
class Flag {
 public:
  void raise() {
    raised_ = true;
    raised_.notify_all();
  }
  bool raised() const { return raised_; }
  void await() const { raised_.wait(false); }

 private:
  std::atomic<bool> raised_ = false;
};

}  // namespace store
