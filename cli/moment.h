// SPDX-License-Identifier: MPL-2.0
// Moments as people type them, and the commands that can look at one.
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.h"
#include "core/base/time.h"

namespace cli {

// The moment in the API's form: an index, or a time in RFC 3339. Besides these, `typed` may be "14:05" or
// "14:05:02" (the last time the clock showed that), "2026-11-22" with or without such a time, all in the
// local zone, or a duration: so long before `now`.
core::Result<std::string> api_moment(std::string_view typed, core::WallTime now);
// "2026-11-22 14:05:02" in the local zone.
std::string local_time(core::WallTime time);

// Whether the command of this name gets the flag -at.
bool reads_the_past(std::string_view command);

}  // namespace cli
