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

// 501 does not count as an error of the service, because scanners cause it with unusual methods.
void count_requests(usage::Traffic& traffic, std::int64_t status, double seconds, std::uint64_t count) {
  traffic.requests += count;
  if (status == kVisitorLeft && seconds > 1)
    traffic.abandoned += count;
  else if (status >= 500 && status != 501)
    traffic.errors += count;
  else if (status >= 400)
    traffic.refused += count;
  if (status == 502 || status == 503) traffic.unavailable += count;
  if (status == 404 || status == 410) traffic.not_found += count;
  if (is_redirect(status)) traffic.redirected += count;
}

void count_latency(usage::Traffic& traffic, double seconds, std::uint64_t count) {
  const auto& bounds = usage::kLatencyBounds;
  traffic.latency.resize(bounds.size() + 1);
  traffic.latency[static_cast<std::size_t>(std::ranges::lower_bound(bounds, seconds) - bounds.begin())] +=
      count;
}

}  // namespace core::ingress
