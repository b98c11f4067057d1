// SPDX-License-Identifier: MPL-2.0
// The event loop: everything except the jobs of workers runs on the one thread that calls run(). It is also
// the clock of the drivers: core never reads one.
//
// Objects made on a loop must be destroyed before it. ~Loop lets closing handles finish and asserts that no
// others are left, so a leaked handle fails the test.
#pragma once

#include <functional>
#include <memory>

#include "core/base/time.h"

namespace net::uv {

class Loop {
 public:
  struct State;

  Loop();
  Loop(const Loop&) = delete;
  Loop& operator=(const Loop&) = delete;
  ~Loop();

  // Runs until stop(), or until there is nothing left to wait for. SIGPIPE, which libuv's writes raise, is
  // blocked meanwhile: writing to a closed connection returns an error to the caller.
  void run();
  // Makes run() return after the current turn. Callable from any callback of this loop.
  void stop();
  // Calls `fn` on this loop soon: after the current callback returned, before waiting for events.
  void defer(std::move_only_function<void()> fn);
  // Destroys the deferred functions without calling them. Call it after run(), before destroying objects that
  // what they own may refer to.
  void drop_deferred();

  core::Instant now() const;  // callable from any thread
  core::WallTime wall() const;

  State& state() { return *state_; }

 private:
  std::unique_ptr<State> state_;
};

// A function that can be scheduled for the end of the turn, at most once at a time; destroying this object
// cancels it. Used to combine the writes of one turn.
class Deferred {
 public:
  Deferred(Loop& loop, std::function<void()> fn);
  Deferred(const Deferred&) = delete;
  Deferred& operator=(const Deferred&) = delete;
  ~Deferred();

  void schedule();

 private:
  friend class Loop;
  friend struct Loop::State;
  Loop::State& loop_;
  std::function<void()> fn_;
  mutable bool scheduled_ = false;
};

}  // namespace net::uv
