// SPDX-License-Identifier: MPL-2.0
// Whether a disk loses free space so steadily that it will be full.
//
// A burst, such as the pull of an image, says little about the future. So a forecast reaches only ten times
// as far ahead as the loss has been observed: a minute of it foretells ten minutes, and four hours two days.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/time.h"

namespace core::watch {

class DiskTrend {
 public:
  struct Forecast {
    std::uint64_t bytes_per_second = 0;
    Duration left{};      // until the disk is full
    Duration observed{};  // how long the loss has been steady at least
  };

  void add(std::uint64_t free_bytes, Instant now);
  // `was_filling`: the forecast reaches twice as far, so that it does not come and go at its threshold.
  std::optional<Forecast> forecast(bool was_filling) const;

 private:
  struct Sample {
    Instant at;
    std::uint64_t free_bytes;
  };
  static constexpr std::array<Duration, 5> kWindows{1min, 4min, 16min, 64min, 256min};

  std::array<std::vector<Sample>, kWindows.size()> samples_;  // the ends of the quarters of each window
  std::uint64_t free_bytes_ = 0;
};

}  // namespace core::watch
