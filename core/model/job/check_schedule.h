// SPDX-License-Identifier: MPL-2.0
// When Docker runs a container's health check until it first passes. A Compose service that others wait for
// is checked at these times, because images rely on them: MySQL first runs a temporary server, on which the
// usual check passes.
#pragma once

#include <algorithm>

#include "core/base/time.h"

namespace core::model {

// Keys of such a service's meta, with the values of the Compose file. Unlike a task's meta, they change
// without a restart, and all releases keep them.
inline constexpr const char* kCheckIntervalMeta = "compose_interval";
inline constexpr const char* kStartPeriodMeta = "compose_start_period";
inline constexpr const char* kStartIntervalMeta = "compose_start_interval";

// As in Docker, a member that is 0 is not set.
struct CheckSchedule {
  Duration interval{}, start_period{}, start_interval{};

  // The delay of the next run, `elapsed` after the container's start. `image` has the times of its
  // HEALTHCHECK.
  Duration delay(Duration elapsed, const CheckSchedule& image) const {
    const auto pick = [&](Duration CheckSchedule::*member, Duration usual) {
      return this->*member > Duration::zero()   ? this->*member
             : image.*member > Duration::zero() ? image.*member
                                                : usual;
    };
    const auto left = pick(&CheckSchedule::start_period, {}) - elapsed;
    return left > Duration::zero()
               ? std::min(pick(&CheckSchedule::start_interval, std::chrono::seconds(5)), left)
               : pick(&CheckSchedule::interval, std::chrono::seconds(30));
  }
};

}  // namespace core::model
