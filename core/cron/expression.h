// SPDX-License-Identifier: MPL-2.0
// A cron expression: "minute hour day-of-month month day-of-week", optionally followed by a year, and with
// seven fields also preceded by seconds; or a name such as "@daily". Fields may have lists, ranges, steps and
// names; the two fields for days also L, W and #. If both of these are restricted, a day needs to match only
// one.
//
// "@every 90s" matches the multiples of the duration since 1970, in any zone. It does not count from the last
// launch, so every leader finds the same times.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <optional>
#include <string_view>

#include "core/base/limits.h"
#include "core/cron/zone.h"

namespace core::cron {

class Expression {
 public:
  // Errc::invalid names the field and what is wrong with it.
  static Result<Expression> parse(std::string_view text);

  // The first time after `after` at which the local time in `zone` matches; nullopt if there is none before
  // 2100. Local times that are skipped when clocks are set forward never match, and those that repeat when
  // clocks are set back match twice.
  std::optional<WallTime> next(WallTime after, const Zone& zone) const;

  // The values that a field allows.
  struct Field {
    std::bitset<limits::kCronYearMax + 1> values;
    bool any = false;  // "*" or "?"
  };
  struct Days {
    Field of_month, of_week;                  // of_week: 0 is Sunday
    std::bitset<32> nearest_workday;          // "15W"
    bool last = false, last_workday = false;  // "L", "LW"
    std::array<std::bitset<6>, 7> nth;        // "5#3": nth[5][3]
    std::bitset<7> last_of_week;              // "5L"
  };

 private:
  // Local time, without regard to changes of the offset.
  using Shown = std::chrono::local_seconds;
  std::optional<Shown> first(Shown from) const;
  bool has_day(std::chrono::year_month_day day) const;
  std::optional<std::chrono::seconds> first_time(std::chrono::seconds from) const;

  Field seconds_, minutes_, hours_, months_, years_;
  Days days_;
  std::chrono::seconds every_{0};  // of "@every"; then the fields are not used
};

}  // namespace core::cron
