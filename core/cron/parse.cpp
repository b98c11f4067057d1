// SPDX-License-Identifier: MPL-2.0
#include "core/cron/parse.h"

#include <algorithm>
#include <string>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace core::cron {
namespace {

using Field = Expression::Field;
using Days = Expression::Days;

Error syntax(std::string_view entry, const FieldRules& rules) {
  return invalid("syntax error in " + std::string(rules.name) + " field: '" + std::string(entry) + "'");
}

std::optional<int> value_of(std::string_view text, const FieldRules& rules) {
  const auto word = ascii::lower(text);
  for (std::size_t i = 0; i < rules.words.size(); ++i)
    if (word == rules.words[i] || word == rules.words[i].substr(0, 3))
      return rules.least + static_cast<int>(i);
  const bool digits = !text.empty() && text.size() <= rules.digits &&
                      std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
  const auto value = digits ? parse_integer<int>(text) : std::nullopt;
  return value && *value >= rules.least && *value <= rules.greatest ? value : std::nullopt;
}

// Calls take(entry) for each item of a list.
template <class Take>
Status each_entry(std::string_view text, Take&& take) {
  for (std::size_t at = 0; at <= text.size();) {
    const auto end = std::min(text.find(',', at), text.size());
    TRY(take(text.substr(at, end - at)));
    at = end + 1;
  }
  return Unit{};
}

// "*", "5", "5-20" or "*/5", "5/5", "5-20/5".
Status add_values(std::string_view entry, const FieldRules& rules, Field& out) {
  const auto slash = entry.find('/');
  const auto range = entry.substr(0, slash);
  const bool whole = range == "*" || (range == "?" && slash == std::string_view::npos);
  int from = rules.least, to = rules.greatest, step = 1;
  if (!whole) {
    const auto dash = range.find('-');
    const auto first = value_of(range.substr(0, dash), rules);
    const auto last = dash == std::string_view::npos ? first : value_of(range.substr(dash + 1), rules);
    if (!first || !last) return syntax(entry, rules);
    from = *first;
    to = dash == std::string_view::npos && slash != std::string_view::npos ? rules.greatest : *last;
  }
  if (slash != std::string_view::npos) {
    const auto wanted = parse_integer<int>(entry.substr(slash + 1));
    if (!wanted) return syntax(entry, rules);
    if (*wanted < 1 || *wanted > rules.greatest) return invalid("invalid interval " + std::string(entry));
    step = *wanted;
  } else if (whole) {
    out.any = true;
  }
  for (int value = from; value <= to; value += step) out.values.set(static_cast<std::size_t>(value));
  return Unit{};
}

Status add_day_of_month(std::string_view entry, Days& out) {
  const auto word = ascii::lower(entry);
  if (word == "l") return out.last = true, Unit{};
  if (word == "lw") return out.last_workday = true, Unit{};
  if (!word.ends_with('w')) return add_values(entry, kDayOfMonth, out.of_month);
  const auto day = value_of(std::string_view(word).substr(0, word.size() - 1), kDayOfMonth);
  if (!day) return syntax(entry, kDayOfMonth);
  out.nearest_workday.set(static_cast<std::size_t>(*day));
  return Unit{};
}

// Sunday is 0. A single 7 is Sunday too, but at the end of a range such as "6-7" it matches no day, as in
// Nomad.
Status add_day_of_week(std::string_view entry, Days& out) {
  const auto hash = entry.find('#');
  const bool last =
      hash == std::string_view::npos && entry.size() > 1 && (entry.back() == 'L' || entry.back() == 'l');
  if (hash == std::string_view::npos && !last)
    return add_values(entry == "7" ? "0" : entry, kDayOfWeek, out.of_week);
  const auto day = value_of(entry.substr(0, last ? entry.size() - 1 : hash), kDayOfWeek);
  const auto nth = last ? std::optional(1) : parse_integer<int>(entry.substr(hash + 1));
  if (!day || !nth || *nth < 1 || *nth > 5) return syntax(entry, kDayOfWeek);
  const auto weekday = static_cast<std::size_t>(*day % 7);
  if (last)
    out.last_of_week.set(weekday);
  else
    out.nth[weekday].set(static_cast<std::size_t>(*nth));
  return Unit{};
}

}  // namespace

Result<Field> parse_field(std::string_view text, const FieldRules& rules) {
  Field out;
  TRY(each_entry(text, [&](std::string_view entry) { return add_values(entry, rules, out); }));
  return out;
}

Result<Days> parse_days(std::string_view of_month, std::string_view of_week) {
  Days out;
  TRY(each_entry(of_month, [&](std::string_view entry) { return add_day_of_month(entry, out); }));
  TRY(each_entry(of_week, [&](std::string_view entry) { return add_day_of_week(entry, out); }));
  return out;
}

}  // namespace core::cron
