// SPDX-License-Identifier: MPL-2.0
#include "core/cron/zone.h"

#include <algorithm>
#include <limits>

// libstdc++ reads the host's tzdata from this folder, and has data of its own for a host without it. Its
// default is where the compiler was installed.
namespace __gnu_cxx {
const char* zoneinfo_dir_override() { return "/usr/share/zoneinfo"; }
}  // namespace __gnu_cxx

namespace core::cron {
namespace {

// The last second that a WallTime can hold.
constexpr std::int64_t kLastSecond = std::numeric_limits<std::int64_t>::max() / std::nano::den;

template <class Named>
const Named* named(const std::vector<Named>& sorted, std::string_view name) {
  const auto found = std::ranges::lower_bound(sorted, name, {}, &Named::name);
  return found != sorted.end() && found->name() == name ? &*found : nullptr;
}

}  // namespace

Result<Zone> Zone::find(std::string_view name) {
  Zone zone;
  if (name.empty() || name == "UTC") return zone;
  // locate_zone() would throw.
  const auto& database = std::chrono::get_tzdb();
  const auto* link = named(database.links, name);
  zone.rules_ = named(database.zones, link != nullptr ? link->target() : name);
  if (zone.rules_ == nullptr) return invalid("unknown time zone " + quoted(name));
  return zone;
}

Zone::Stretch Zone::at(WallTime time) const {
  if (rules_ == nullptr) return {.end = {std::numeric_limits<std::int64_t>::max()}};
  const auto info = rules_->get_info(std::chrono::sys_time<Duration>(Duration(time.ns)));
  const auto end = std::min<std::int64_t>(info.end.time_since_epoch().count(), kLastSecond);
  return {.end = {end * std::nano::den}, .offset = info.offset};
}

}  // namespace core::cron
