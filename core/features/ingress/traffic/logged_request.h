// SPDX-License-Identifier: MPL-2.0
// A line of a proxy's access log.
#pragma once

#include <optional>
#include <string>

#include "core/usage/traffic.h"

namespace core::ingress {

// Traefik's status for a request whose visitor has left before the answer.
inline constexpr std::int64_t kVisitorLeft = 499;

struct LoggedRequest {
  std::string visitor, method, host;
  std::string path, path_with_query;  // only one of the two is set
  std::int64_t status = 0, bytes = 0;
  Duration duration{};
  std::string router, instance;
  std::string time, announced_bytes;
  std::string visitor_port;  // tells the connections of a visitor apart
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ClientHost", &LoggedRequest::visitor);
    visit("RequestMethod", &LoggedRequest::method);
    visit("RequestHost", &LoggedRequest::host);
    visit("request_X-Replaced-Path", &LoggedRequest::path);
    visit("RequestPath", &LoggedRequest::path_with_query);
    visit("DownstreamStatus", &LoggedRequest::status);
    visit("DownstreamContentSize", &LoggedRequest::bytes);
    visit("Duration", &LoggedRequest::duration);
    visit("RouterName", &LoggedRequest::router);
    visit("ServiceAddr", &LoggedRequest::instance);
    visit("time", &LoggedRequest::time);
    visit("downstream_Content-Length", &LoggedRequest::announced_bytes);
    visit("ClientPort", &LoggedRequest::visitor_port);
  }

  // The body is shorter than its Content-Length.
  bool broke_off() const;
  // It got 5xx or broke off, or its visitor gave up after more than a second.
  bool has_failed() const;
};
std::optional<LoggedRequest> read_logged_request(std::string_view line);

inline bool is_redirect(std::int64_t status) { return status / 100 == 3 && status != 304; }
// Adds `count` requests with that status and duration.
void count_requests(usage::Traffic& traffic, std::int64_t status, double seconds, std::uint64_t count);
void count_latency(usage::Traffic& traffic, double seconds, std::uint64_t count);

}  // namespace core::ingress
