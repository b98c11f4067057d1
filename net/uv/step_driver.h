// SPDX-License-Identifier: MPL-2.0
// Runs a step function on the loop: feeds it inputs one at a time, has its outputs carried out, and wakes it
// at its deadline.
#pragma once

#include <deque>
#include <functional>
#include <utility>

#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace net::uv {

// `Machine` has the types Input, Output and Wake, step(input, {instant, wall time}) and next_deadline().
template <class Machine>
class StepDriver {
 public:
  using Input = typename Machine::Input;
  using Output = typename Machine::Output;

  // `carry_out` may call tell(), but must not destroy this object.
  template <class... Arguments>
  StepDriver(Loop& loop, std::function<void(Output&)> carry_out, Arguments&&... arguments)
      : loop_(loop),
        machine_(std::forward<Arguments>(arguments)...),
        carry_out_(std::move(carry_out)),
        timer_(loop, [this] { tell(typename Machine::Wake{}); }) {}

  // Steps never nest: an input that arrives during a step is queued.
  void tell(Input input) {
    inputs_.push_back(std::move(input));
    if (inputs_.size() > 1) return;
    for (; !inputs_.empty(); inputs_.pop_front()) {
      auto output = machine_.step(inputs_.front(), {loop_.now(), loop_.wall()});
      carry_out_(output);
    }
    const auto deadline = machine_.next_deadline();
    deadline ? timer_.arm(*deadline) : timer_.disarm();
  }
  // Feeds the input on the next turn of the loop.
  void tell_soon(Input input) {
    loop_.defer(lifetime_.guard([this, input = std::move(input)] { tell(input); }));
  }
  // A callback that takes the Result of a call (core/base/calls.h), and feeds it as a `Reply`.
  template <class Reply>
  auto reply_to(std::uint64_t call) {
    return lifetime_.guard([this, call](auto result) {
      using Response = typename decltype(Reply::result)::Value;
      if (!result.ok()) return tell(Reply{call, std::move(result).error()});
      tell(Reply{call, Response(std::move(result).value())});
    });
  }

  const Machine& machine() const { return machine_; }

 private:
  Loop& loop_;
  Machine machine_;
  std::function<void(Output&)> carry_out_;
  std::deque<Input> inputs_;
  Timer timer_;
  Lifetime lifetime_;
};

}  // namespace net::uv
