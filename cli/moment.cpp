// SPDX-License-Identifier: MPL-2.0
#include "cli/moment.h"

#include <algorithm>
#include <ctime>
#include <optional>

#include "core/base/text/integer.h"

namespace cli {
namespace {

constexpr std::int64_t kNanosecondsASecond = 1'000'000'000;

std::tm local_calendar(core::WallTime time) {
  const std::time_t seconds = time.ns / kNanosecondsASecond;
  std::tm out{};
  ::localtime_r(&seconds, &out);
  return out;
}

std::optional<core::WallTime> wall_time_of(std::tm calendar) {
  calendar.tm_isdst = -1;
  const auto seconds = std::mktime(&calendar);
  if (seconds < 0 || seconds > INT64_MAX / kNanosecondsASecond) return std::nullopt;
  return core::WallTime{seconds * kNanosecondsASecond};
}

std::optional<core::WallTime> typed_local_time(const std::string& typed, core::WallTime now) {
  for (const std::string_view format : {"%H:%M", "%T", "%F", "%F %H:%M", "%F %T", "%FT%H:%M", "%FT%T"}) {
    auto calendar = local_calendar(now);
    calendar.tm_hour = calendar.tm_min = calendar.tm_sec = 0;
    const char* const rest = ::strptime(typed.c_str(), format.data(), &calendar);
    if (rest == nullptr || *rest != '\0') continue;
    const auto time = wall_time_of(calendar);
    if (format.starts_with("%F"))  // there is no 31st of November
      return time && local_calendar(*time).tm_mday == calendar.tm_mday ? time : std::nullopt;
    if (time && *time > now) --calendar.tm_mday;
    return wall_time_of(calendar);
  }
  return std::nullopt;
}

}  // namespace

core::Result<std::string> api_moment(std::string_view typed, core::WallTime now) {
  if (core::parse_integer<std::uint64_t>(typed) || core::parse_rfc3339(typed).ok()) return std::string(typed);
  if (const auto ago = core::parse_duration(typed == "now" ? "0s" : typed); ago.ok() && ago->count() >= 0)
    return core::format_rfc3339(now + -*ago);
  if (const auto time = typed_local_time(std::string(typed), now)) return core::format_rfc3339(*time);
  return core::invalid(
      core::quoted(typed) +
      " is not a moment: expected an index, a time such as 14:05 or \"2026-11-22 14:05\", or a "
      "duration such as 10m");
}

std::string local_time(core::WallTime time) {
  const auto calendar = local_calendar(time);
  char text[32];
  return {text, std::strftime(text, sizeof text, "%F %T", &calendar)};
}

bool reads_the_past(std::string_view command) {
  constexpr std::string_view kReading[] = {"acl auth-method info",
                                           "acl auth-method list",
                                           "acl binding-rule info",
                                           "acl binding-rule list",
                                           "acl policy info",
                                           "acl policy list",
                                           "acl role info",
                                           "acl role list",
                                           "acl token info",
                                           "acl token list",
                                           "alloc status",
                                           "deployment list",
                                           "deployment status",
                                           "eval list",
                                           "eval status",
                                           "history",
                                           "job allocs",
                                           "job deployments",
                                           "job history",
                                           "job inspect",
                                           "job scaling-events",
                                           "job status",
                                           "namespace inspect",
                                           "namespace list",
                                           "namespace status",
                                           "node pool info",
                                           "node pool jobs",
                                           "node pool list",
                                           "node pool nodes",
                                           "node status",
                                           "operator autopilot get-config",
                                           "operator replay",
                                           "operator scheduler get-config",
                                           "operator sql",
                                           "plugin status",
                                           "scaling policy info",
                                           "scaling policy list",
                                           "service info",
                                           "service list",
                                           "var list",
                                           "volume claim list",
                                           "volume status",
                                           "why"};
  return std::find(std::begin(kReading), std::end(kReading), command) != std::end(kReading);
}

}  // namespace cli
