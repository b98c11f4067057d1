// SPDX-License-Identifier: MPL-2.0
// Counts the lines of an access log by path. Everything in a line but its status and times is a visitor's
// text.
#pragma once

#include "core/features/ingress/traffic/logged_request.h"
#include "core/usage/traffic.h"

namespace core::ingress {

// "/checkout" or "POST /orders/*". A segment that is long, is an identifier or has unusual characters becomes
// "*", so the name is short, and safe in any text. Empty for unusual methods, and if there is no path.
std::string path_name(std::string_view method, std::string_view path);
bool is_path_name(std::string_view name);
// The first bytes of a digest, as a number.
std::uint32_t short_digest(std::string_view text);

// `requests`: those of one router in one reading, in the order of the log.
std::map<std::string, usage::PathSample> count_by_path(const std::vector<LoggedRequest>& requests);

}  // namespace core::ingress
