// SPDX-License-Identifier: MPL-2.0
// An agent's process: its events run in virtual time, wait while it is paused, and end with it.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "tests/sim/client/agent_life.h"

namespace sim::fleet {

class AgentProcess {
 public:
  using Event = std::function<void()>;
  explicit AgentProcess(World& world) : timers_(world) {}

  void in(core::Duration delay, Event event) {
    timers_.in(delay, [this, event = std::move(event)] { when_awake(event); });
  }
  // After the time that a disk or a local program takes.
  void soon(Event event) { in(rng().jitter(std::chrono::milliseconds(30)), std::move(event)); }
  void when_awake(Event event) { paused_ ? held_.push_back(std::move(event)) : event(); }
  // A function that others may keep beyond the end of the process, to run an event in it.
  std::function<void(Event)> inbox() {
    return timers_.guard([this](Event event) { in({}, std::move(event)); });
  }

  void pause() { paused_ = true; }
  void resume() {
    paused_ = false;
    for (const auto& event : std::exchange(held_, {})) event();
  }
  bool paused() const { return paused_; }
  core::Rng& rng() { return timers_.rng(); }

 private:
  client::Timers timers_;
  bool paused_ = false;
  std::vector<Event> held_;
};

}  // namespace sim::fleet
