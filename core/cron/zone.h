// SPDX-License-Identifier: MPL-2.0
// The local time in a time zone, given by its name in tzdata.
#pragma once

#include <chrono>
#include <string_view>

#include "core/base/time.h"

namespace core::cron {

class Zone {
 public:
  Zone() = default;  // UTC
  // `name` is like "Europe/Paris"; empty is UTC. Errc::invalid if this machine does not know the zone.
  static Result<Zone> find(std::string_view name);

  // A period with a constant offset from UTC.
  struct Stretch {
    WallTime end;       // the first time after it
    Duration offset{};  // local time minus UTC
  };
  Stretch at(WallTime time) const;

 private:
  const std::chrono::time_zone* rules_ = nullptr;  // null: UTC
};

}  // namespace core::cron
