// SPDX-License-Identifier: MPL-2.0
#include "core/client/lease/watchdog.h"

namespace core::client {

LeaseWatchdog::Output LeaseWatchdog::step(const Input& input, Instant now) {
  if (const auto* renewed = std::get_if<Renewed>(&input)) {
    if (!ran_out()) state_ = renewed->lease ? State(Held{*renewed->lease}) : State(Free{});
    return Output::nothing;
  }
  const auto due = next_deadline();
  if (!due || now < *due) return Output::nothing;
  // The grace counts from the lease's end: after a long suspension the replacement runs already.
  if (const auto* held = std::get_if<Held>(&state_); held != nullptr && now < *due + held->lease.grace) {
    state_ = Ending{*due + held->lease.grace};
    return Output::signal;
  }
  state_ = Over{};
  return Output::kill;
}

std::optional<Instant> LeaseWatchdog::next_deadline() const {
  if (const auto* held = std::get_if<Held>(&state_)) return held->lease.ends;
  if (const auto* ending = std::get_if<Ending>(&state_)) return ending->kill_at;
  return std::nullopt;
}

}  // namespace core::client
