// SPDX-License-Identifier: MPL-2.0
// Hysteresis in time: a fault counts only once it has lasted, and is over only once it has stayed away.
#pragma once

#include <optional>

#include "core/base/time.h"

namespace core::watch {

class Lasting {
 public:
  struct Holds {
    Duration begin, end;
  };
  explicit Lasting(Holds holds, bool active = false) : holds_(holds), active_(active) {}

  // Notes whether the fault is there now. Returns true if active() has changed.
  bool observe(bool faulty, Instant now) {
    if (faulty == active_)
      turns_at_.reset();
    else if (!turns_at_)
      turns_at_ = now + (faulty ? holds_.begin : holds_.end);
    if (!turns_at_ || *turns_at_ > now) return false;
    turns_at_.reset();
    active_ = faulty;
    return true;
  }

  bool active() const { return active_; }
  // What was observed last. Callers use a milder threshold while this is true.
  bool faulty() const { return active_ != turns_at_.has_value(); }
  // When the same observation would change active().
  std::optional<Instant> turns_at() const { return turns_at_; }

 private:
  Holds holds_;
  bool active_;
  std::optional<Instant> turns_at_;
};

}  // namespace core::watch
