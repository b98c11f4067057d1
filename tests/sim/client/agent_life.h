// SPDX-License-Identifier: MPL-2.0
// One life of the agent, from its start until it is killed, as its parts see it.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "core/base/calls.h"
#include "core/client/io.h"
#include "tests/sim/world.h"

namespace sim::client {

using namespace std::chrono_literals;
using core::client::TaskId;

// Runs events in virtual time, unless it is destroyed first.
class Timers {
 public:
  explicit Timers(World& world) : world_(world), rng_(world.rng().fork()) {}

  template <class Fn>
  auto guard(Fn fn) const {
    return [alive = std::weak_ptr(alive_), fn = std::move(fn)](auto&&... arguments) {
      if (!alive.expired()) fn(std::forward<decltype(arguments)>(arguments)...);
    };
  }
  void in(core::Duration delay, std::function<void()> event) { world_.after(delay, guard(std::move(event))); }
  // After the time that a disk or a local network takes.
  void soon(std::function<void()> event) { in(rng_.jitter(30ms), std::move(event)); }
  World& world() const { return world_; }
  core::Rng& rng() { return rng_; }

 private:
  World& world_;
  core::Rng rng_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

// Does for a step function what net/uv/step_driver.h does.
template <class Machine>
class Stepper {
 public:
  template <class... Arguments>
  Stepper(World& world, std::function<void(typename Machine::Output&)> carry_out, Arguments&&... arguments)
      : timers_(world), machine_(std::forward<Arguments>(arguments)...), carry_out_(std::move(carry_out)) {}

  void tell(typename Machine::Input input) {
    inputs_.push_back(std::move(input));
    if (inputs_.size() > 1) return;
    auto& world = timers_.world();
    for (; !inputs_.empty(); inputs_.pop_front()) {
      auto output = machine_.step(inputs_.front(), {world.now(), world.wall()});
      carry_out_(output);
    }
    const auto deadline = machine_.next_deadline();
    if (!deadline || (woken_at_ && *woken_at_ <= *deadline)) return;
    woken_at_ = std::max(*deadline, world.now() + core::Duration(1));
    timers_.in(*woken_at_ - world.now(), [this] {
      if (woken_at_ != timers_.world().now()) return;
      woken_at_.reset();
      tell(typename Machine::Wake{});
    });
  }
  // A callback that takes the Result of a call, and feeds it as a `Reply` a moment later.
  template <class Reply>
  auto reply_to(core::CallId call) {
    return timers_.guard([this, call](const auto& result) {
      using Response = typename decltype(Reply::result)::Value;
      const auto reply = result.ok() ? Reply{call, Response(*result)} : Reply{call, result.error()};
      timers_.soon([this, reply] { tell(reply); });
    });
  }
  const Machine& machine() const { return machine_; }

 private:
  Timers timers_;
  Machine machine_;
  std::function<void(typename Machine::Output&)> carry_out_;
  std::deque<typename Machine::Input> inputs_;
  std::optional<core::Instant> woken_at_;
};

// The client, as the other step functions reach it.
struct ClientPort {
  std::function<void(core::client::Input)> tell;
  // Calls back once all that was told so far is recorded and carried out.
  std::function<void(std::function<void()>)> after_save;
};

template <class T>
using Done = std::function<void(const core::Result<T>&)>;

}  // namespace sim::client
