// SPDX-License-Identifier: MPL-2.0
#include "core/cron/expression.h"

#include <algorithm>
#include <vector>

#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/cron/parse.h"

namespace core::cron {
namespace {

using namespace std::chrono;

struct Alias {
  std::string_view name, means;
};
constexpr Alias kAliases[] = {{"@yearly", "0 0 1 1 *"}, {"@annually", "0 0 1 1 *"}, {"@monthly", "0 0 1 * *"},
                              {"@weekly", "0 0 * * 0"}, {"@daily", "0 0 * * *"},    {"@hourly", "0 * * * *"}};

// The workday closest to a day, in the same month.
year_month_day nearest_workday(year_month_day day) {
  const auto date = sys_days(day);
  const weekday on(date);
  if (on == Saturday) return day.day() == std::chrono::day(1) ? date + days(2) : date - days(1);
  if (on == Sunday) return day == day.year() / day.month() / last ? date - days(2) : date + days(1);
  return day;
}

std::optional<std::size_t> next_value(const Expression::Field& field, std::size_t from) {
  for (auto value = from; value < field.values.size(); ++value)
    if (field.values[value]) return value;
  return std::nullopt;
}

// `words` are those of "@every 90s".
Result<seconds> parse_interval(const std::vector<std::string_view>& words) {
  const auto interval = parse_duration(words.back());
  if (words.size() != 2 || !interval.ok()) return invalid("@every needs one duration, like 90s or 1h30m");
  if (*interval < seconds(1) || *interval % seconds(1) != Duration::zero())
    return invalid("the duration of @every must be a whole number of seconds, at least 1");
  return duration_cast<seconds>(*interval);
}

std::optional<WallTime> next_multiple(seconds interval, WallTime after) {
  constexpr seconds kEnd = sys_days(year(limits::kCronYearMax + 1) / January / 1).time_since_epoch();
  const auto passed = std::max(floor<seconds>(Duration(after.ns)), seconds(0));
  const seconds next = (passed / interval + 1) * interval;
  if (next >= kEnd) return std::nullopt;
  return WallTime{Duration(next).count()};
}

}  // namespace

Result<Expression> Expression::parse(std::string_view text) {
  for (const auto& alias : kAliases)
    if (text == alias.name) text = alias.means;
  auto fields = ascii::fields(text);
  Expression out;
  if (!fields.empty() && fields.front() == "@every") {
    TRY(out.every_, parse_interval(fields));
    return out;
  }
  if (fields.size() < 5) return invalid("missing field(s)");
  if (fields.size() < 7) fields.insert(fields.begin(), "0");
  if (fields.size() < 7) fields.emplace_back("*");
  TRY(out.seconds_, parse_field(fields[0], kSecond));
  TRY(out.minutes_, parse_field(fields[1], kMinute));
  TRY(out.hours_, parse_field(fields[2], kHour));
  TRY(out.days_, parse_days(fields[3], fields[5]));
  TRY(out.months_, parse_field(fields[4], kMonth));
  TRY(out.years_, parse_field(fields[6], kYear));
  return out;
}

bool Expression::has_day(year_month_day day) const {
  const auto& [of_month, of_week, nearest, is_last, is_last_workday, nth, last_of_week] = days_;
  if (of_month.any && of_week.any) return true;
  const auto number = static_cast<unsigned>(day.day());
  const auto end = day.year() / day.month() / last;
  if (!of_month.any) {
    if (of_month.values[number] || (is_last && day == end) ||
        (is_last_workday && day == nearest_workday(end)))
      return true;
    for (unsigned wanted = 1; nearest.any() && wanted <= static_cast<unsigned>(end.day()); ++wanted)
      if (nearest[wanted] && nearest_workday(day.year() / day.month() / wanted) == day) return true;
  }
  if (of_week.any) return false;
  const auto weekday = std::chrono::weekday(sys_days(day)).c_encoding();
  return of_week.values[weekday] || nth[weekday][(number + 6) / 7] ||
         (last_of_week[weekday] && number + 7 > static_cast<unsigned>(end.day()));
}

// The first allowed time of a day, at or after `from`.
std::optional<seconds> Expression::first_time(seconds from) const {
  const hh_mm_ss begin(from);
  for (auto hour = next_value(hours_, static_cast<std::size_t>(begin.hours().count())); hour;
       hour = next_value(hours_, *hour + 1)) {
    const bool same_hour = hours(*hour) == begin.hours();
    for (auto minute =
             next_value(minutes_, same_hour ? static_cast<std::size_t>(begin.minutes().count()) : 0);
         minute; minute = next_value(minutes_, *minute + 1)) {
      const bool same_minute = same_hour && minutes(*minute) == begin.minutes();
      if (const auto second =
              next_value(seconds_, same_minute ? static_cast<std::size_t>(begin.seconds().count()) : 0))
        return hours(*hour) + minutes(*minute) + seconds(*second);
    }
  }
  return std::nullopt;
}

std::optional<Expression::Shown> Expression::first(Shown from) const {
  const auto begin = floor<days>(from);
  for (auto day = begin;;) {
    const year_month_day date(day);
    if (date.year() > year(limits::kCronYearMax)) return std::nullopt;
    const auto year_number =
        static_cast<std::size_t>(std::max(static_cast<int>(date.year()), limits::kCronYearMin));
    if (!years_.values[year_number]) {
      day = local_days((date.year() + years(1)) / January / 1);
    } else if (!months_.values[static_cast<unsigned>(date.month())]) {
      day = local_days((year_month(date.year(), date.month()) + months(1)) / 1);
    } else {
      if (has_day(date))
        if (const auto time = first_time(day == begin ? from - begin : seconds(0))) return day + *time;
      day += days(1);
    }
  }
}

std::optional<WallTime> Expression::next(WallTime after, const Zone& zone) const {
  if (every_ != seconds(0)) return next_multiple(every_, after);
  if (!first_time(seconds(0)))
    return std::nullopt;  // hours "22-2" are none: do not look for them on every day
  auto from = floor<seconds>(Duration(after.ns)) + seconds(1);
  for (;;) {
    const auto stretch = zone.at({Duration(from).count()});
    const auto offset = duration_cast<seconds>(stretch.offset);
    const auto shown = first(Shown(from + offset));
    if (!shown) return std::nullopt;
    const WallTime found{Duration(shown->time_since_epoch() - offset).count()};
    if (found < stretch.end) return found;
    // The offset changes at the end of the stretch: continue from there with the new one.
    from = duration_cast<seconds>(Duration(stretch.end.ns));
  }
}

}  // namespace core::cron
