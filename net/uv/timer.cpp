// SPDX-License-Identifier: MPL-2.0
#include "net/uv/timer.h"

#include <algorithm>

#include "net/uv/native.h"

namespace net::uv {

struct Timer::State {
  uv_timer_t handle{};
  bool detached = false;
  std::function<void()> on_fire;

  void fire() {
    if (detached) return;
    auto& in_timer = loop_of(reinterpret_cast<uv_handle_t*>(&handle)).in_timer;
    in_timer = true;
    on_fire();
    in_timer = false;
  }
};

Timer::Timer(Loop& loop, std::function<void()> on_fire) : state_(new State) {
  state_->on_fire = std::move(on_fire);
  ASSERT(uv_timer_init(&loop.state().loop, &state_->handle) == 0);
  state_->handle.data = state_.get();
}

Timer::Timer(Timer&&) noexcept = default;
Timer& Timer::operator=(Timer&&) noexcept = default;
Timer::~Timer() = default;

void Timer::arm(core::Instant at) {
  constexpr std::int64_t kFarMs = 1'000'000'000'000;  // 31 years: "never", and far from overflow
  const std::int64_t ns = at.time_since_epoch().count();
  const std::int64_t at_ms = ns / 1'000'000 + (ns % 1'000'000 > 0 ? 1 : 0);
  // libuv's timers count from uv_now(), the loop's cached time in milliseconds, which comes from the same
  // clock.
  const auto base = static_cast<std::int64_t>(uv_now(state_->handle.loop));
  // libuv before 1.45 runs timers until none is due, also those that their callbacks start. One that keeps
  // arming itself for a past deadline would stop all I/O, including that which it waits for.
  const std::int64_t least = loop_of(reinterpret_cast<uv_handle_t*>(&state_->handle)).in_timer ? 1 : 0;
  const auto wait = std::clamp<std::int64_t>(at_ms - base, least, kFarMs);
  uv_timer_start(
      &state_->handle, [](uv_timer_t* h) { static_cast<State*>(h->data)->fire(); },
      static_cast<std::uint64_t>(wait), 0);
}

void Timer::disarm() { uv_timer_stop(&state_->handle); }
bool Timer::armed() const { return uv_is_active(reinterpret_cast<const uv_handle_t*>(&state_->handle)) != 0; }

}  // namespace net::uv
