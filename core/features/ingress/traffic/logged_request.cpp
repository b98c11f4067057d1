// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/logged_request.h"

#include "core/base/text/integer.h"

namespace core::ingress {

bool LoggedRequest::broke_off() const {
  return status == 200 && method != "HEAD" &&
         bytes < parse_integer<std::int64_t>(announced_bytes).value_or(0);
}

// Scanners cause 501 with unusual methods.
bool LoggedRequest::has_failed() const {
  return (status >= 500 && status != 501) || (status == kVisitorLeft && duration > 1s) || broke_off();
}

std::optional<LoggedRequest> read_logged_request(std::string_view line) {
  auto request = from_json<LoggedRequest>(line);
  return request.ok() && !request->method.empty() ? std::optional(std::move(*request)) : std::nullopt;
}

}  // namespace core::ingress
