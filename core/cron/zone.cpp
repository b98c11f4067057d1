// SPDX-License-Identifier: MPL-2.0
#include "core/cron/zone.h"

#include <algorithm>
#include <exception>
#include <limits>

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wcpp"  // Debian 12's Abseil includes <ciso646>
#include <absl/time/internal/cctz/include/cctz/time_zone.h>
#pragma GCC diagnostic pop
#include <cctype>

namespace core::cron {
namespace {

// Abseil has the only copy of CCTZ that Debian ships as a static archive.
namespace cctz = absl::time_internal::cctz;

constexpr std::size_t kZoneNameMax = 64;
// The last second that a WallTime can hold.
constexpr std::int64_t kLastSecond = std::numeric_limits<std::int64_t>::max() / std::nano::den;

}  // namespace

// The library takes paths and names of its own too.
Result<Zone> Zone::find(std::string_view name) {
  Zone zone;
  if (name.empty() || name == "UTC") return zone;
  const bool is_name =
      name.size() <= kZoneNameMax && !name.starts_with('/') && std::ranges::all_of(name, [](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '/' || c == '_' || c == '-' ||
               c == '+';
      });
  auto rules = std::make_shared<cctz::time_zone>();
  if (!is_name || name == "localtime" || !cctz::load_time_zone(std::string(name), rules.get()))
    return invalid("unknown time zone " + quoted(name));
  zone.entry_ = std::move(rules);
  return zone;
}

Zone::Stretch Zone::at(WallTime time) const {
  if (entry_ == nullptr) return {.end = {std::numeric_limits<std::int64_t>::max()}};
  const auto& rules = *static_cast<const cctz::time_zone*>(entry_.get());
  const cctz::time_point<cctz::seconds> second(std::chrono::floor<cctz::seconds>(Duration(time.ns)));
  std::int64_t end = kLastSecond;
  if (cctz::time_zone::civil_transition next; rules.next_transition(second, &next))
    end = std::min<std::int64_t>(rules.lookup(next.to).trans.time_since_epoch().count(), end);
  return {.end = {end * std::nano::den}, .offset = std::chrono::seconds(rules.lookup(second).offset)};
}

}  // namespace core::cron
