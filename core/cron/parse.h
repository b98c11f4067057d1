// SPDX-License-Identifier: MPL-2.0
// Parses the fields of an expression. Private to core/cron.
#pragma once

#include <span>
#include <string_view>

#include "core/base/limits.h"
#include "core/cron/expression.h"

namespace core::cron {

struct FieldRules {
  std::string_view name;
  int least, greatest;
  std::size_t digits = 2;  // the most digits of a value
  // Full names of the values, from `least` on. The first three letters are accepted too.
  std::span<const std::string_view> words = {};
};
inline constexpr std::string_view kMonths[] = {"january",   "february", "march",    "april",
                                               "may",       "june",     "july",     "august",
                                               "september", "october",  "november", "december"};
inline constexpr std::string_view kWeekdays[] = {"sunday",   "monday", "tuesday", "wednesday",
                                                 "thursday", "friday", "saturday"};
inline constexpr FieldRules kSecond{"second", 0, 59}, kMinute{"minute", 0, 59}, kHour{"hour", 0, 23},
    kDayOfMonth{"day-of-month", 1, 31}, kMonth{"month", 1, 12, 2, kMonths},
    kDayOfWeek{"day-of-week", 0, 7, 1, kWeekdays},
    kYear{"year", limits::kCronYearMin, limits::kCronYearMax, 4};

Result<Expression::Field> parse_field(std::string_view text, const FieldRules& rules);
Result<Expression::Days> parse_days(std::string_view of_month, std::string_view of_week);

}  // namespace core::cron
