// SPDX-License-Identifier: MPL-2.0
// Exponential backoff: the delay before a retry doubles with each failure, up to a maximum.
#pragma once

#include <algorithm>
#include <utility>

#include "core/base/rng.h"
#include "core/base/time.h"

namespace core {

class Backoff {
 public:
  constexpr Backoff(Duration first, Duration max) : first_(first), max_(max), next_(first) {}

  // Counts a failure and returns the delay before the next attempt.
  Duration next() {
    ++failures_;
    return std::exchange(next_, std::min(next_ * 2, max_));
  }
  // The same, between half and all of it, so that many callers do not retry in step.
  Duration next(Rng& rng) {
    const auto delay = next();
    return delay - rng.jitter(delay / 2);
  }
  // Call after a success.
  void reset() { *this = {first_, max_}; }
  // Consecutive failures.
  unsigned failures() const { return failures_; }

 private:
  Duration first_, max_, next_;
  unsigned failures_ = 0;
};

}  // namespace core
