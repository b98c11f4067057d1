// SPDX-License-Identifier: MPL-2.0
// Functions for times, which are RFC 3339 strings. `Outside` provides the current time. A result keeps the
// offset from UTC that its argument has.
#include <chrono>
#include <cstdio>

#include "core/base/time.h"
#include "core/hcl/functions/functions.h"

namespace core::hcl {
namespace {

constexpr std::int64_t kSecond = 1'000'000'000;

struct LocalTime {
  WallTime local;      // what the clock shows there
  std::string offset;  // "+01:00", or "Z"
};

Result<LocalTime> local_time(const std::string& text) {
  TRY(const auto utc, parse_rfc3339(text));
  constexpr std::size_t kOffsetSize = 6;
  const auto offset = text.substr(text.size() - kOffsetSize);
  if ((offset[0] != '+' && offset[0] != '-') || offset.ends_with("00:00")) return LocalTime{utc, "Z"};
  TRY(const auto local, parse_rfc3339(text.substr(0, text.size() - kOffsetSize) + "Z"));
  return LocalTime{local, offset};
}

struct Moment {
  std::chrono::year_month_day date;
  std::chrono::weekday weekday;
  std::chrono::hh_mm_ss<std::chrono::seconds> time;
};

Moment moment(WallTime t) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(std::chrono::nanoseconds(t.ns));
  const auto days = std::chrono::floor<std::chrono::days>(seconds);
  const std::chrono::sys_days day(days);
  return {std::chrono::year_month_day(day), std::chrono::weekday(day), std::chrono::hh_mm_ss(seconds - days)};
}

constexpr std::string_view kMonths[] = {"January",   "February", "March",    "April",
                                        "May",       "June",     "July",     "August",
                                        "September", "October",  "November", "December"};
constexpr std::string_view kDays[] = {"Sunday",   "Monday", "Tuesday", "Wednesday",
                                      "Thursday", "Friday", "Saturday"};

std::string padded(long long n, std::size_t width) {
  auto text = std::to_string(n);
  if (text.size() < width) text.insert(0, width - text.size(), '0');
  return text;
}

// The text for a word of formatdate()'s format, such as "YYYY"; nullopt if the word is unknown.
std::optional<std::string> piece(std::string_view word, const Moment& m, const std::string& offset) {
  const auto month = static_cast<unsigned>(m.date.month());
  const auto day = static_cast<unsigned>(m.date.day());
  const auto hours = m.time.hours().count();
  const auto half = hours % 12 == 0 ? 12 : hours % 12;
  if (word == "YYYY") return padded(static_cast<int>(m.date.year()), 4);
  if (word == "YY") return padded(static_cast<int>(m.date.year()) % 100, 2);
  if (word == "MMMM") return std::string(kMonths[month - 1]);
  if (word == "MMM") return std::string(kMonths[month - 1].substr(0, 3));
  if (word == "MM" || word == "M") return padded(month, word.size());
  if (word == "DD" || word == "D") return padded(day, word.size());
  if (word == "EEEE") return std::string(kDays[m.weekday.c_encoding()]);
  if (word == "EEE") return std::string(kDays[m.weekday.c_encoding()].substr(0, 3));
  if (word == "hh" || word == "h") return padded(hours, word.size());
  if (word == "HH" || word == "H") return padded(half, word.size());
  if (word == "AA") return std::string(hours < 12 ? "AM" : "PM");
  if (word == "aa") return std::string(hours < 12 ? "am" : "pm");
  if (word == "mm" || word == "m") return padded(m.time.minutes().count(), word.size());
  if (word == "ss" || word == "s") return padded(m.time.seconds().count(), word.size());
  if (word == "Z") return offset;
  auto digits = offset == "Z" ? std::string("+00:00") : offset;
  if (word == "ZZZZZ") return digits;
  if (word == "ZZZ" && offset == "Z") return std::string("UTC");
  if (word == "ZZZZ" || word == "ZZZ") return digits.erase(3, 1);
  return std::nullopt;
}

Result<Value> format_date(Args args, const Outside&) {
  TRY(const auto pattern, text_at(args, 0));
  TRY(const auto text, text_at(args, 1));
  TRY(const auto time, local_time(text));
  const auto m = moment(time.local);
  std::string out;
  for (std::size_t i = 0; i < pattern.size();) {
    const char c = pattern[i];
    const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    if (c == '\'') {  // literal text, with '' for a quote
      for (++i;; ++i) {
        if (i >= pattern.size()) return bad_argument("a quote in the format is not closed");
        if (pattern[i] == '\'' && (i + 1 >= pattern.size() || pattern[i + 1] != '\'')) break;
        if (pattern[i] == '\'') ++i;
        out += pattern[i];
      }
      ++i;
    } else if (letter) {
      const auto end = std::min(pattern.find_first_not_of(c, i), pattern.size());
      const auto found = piece(std::string_view(pattern).substr(i, end - i), m, time.offset);
      if (!found) return bad_argument("invalid format word \"" + pattern.substr(i, end - i) + "\"");
      out += *found;
      i = end;
    } else {
      out += c;
      ++i;
    }
  }
  return Value(std::move(out));
}

Result<Value> time_add(Args args, const Outside&) {
  TRY(const auto text, text_at(args, 0));
  TRY(const auto amount, text_at(args, 1));
  TRY(const auto time, local_time(text));
  TRY(const auto duration, parse_duration(amount));
  std::int64_t sum = 0;
  if (__builtin_add_overflow(time.local.ns, duration.count(), &sum))
    return bad_argument("the time is out of range");
  const auto whole = format_rfc3339(WallTime{sum});
  return Value(whole.substr(0, whole.find_first_of(".Z")) + time.offset);  // without fractions of a second
}

Result<Value> timestamp(Args, const Outside& outside) {
  if (!outside.now) return bad_argument("the current time is not available in this context");
  return Value(format_rfc3339(WallTime{outside.now->ns / kSecond * kSecond}));
}

constexpr Function kTimeFunctions[] = {
    {"formatdate", 2, 2, format_date}, {"timeadd", 2, 2, time_add}, {"timestamp", 0, 0, timestamp}};

}  // namespace

std::span<const Function> time_functions() { return kTimeFunctions; }

}  // namespace core::hcl
