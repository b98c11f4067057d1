// SPDX-License-Identifier: MPL-2.0
// Reads what Traefik says about its routers. Lines that are not understood are skipped.
#pragma once

#include "core/features/ingress/proxy_config.h"

namespace core::ingress {

// A line of the access log.
struct LoggedRequest {
  std::string visitor, method, host;
  std::string path, path_with_query;  // only one of the two is set
  std::int64_t status = 0, bytes = 0;
  Duration duration{};
  std::string router, instance;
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
  }
};
std::optional<LoggedRequest> read_logged_request(std::string_view line);

struct ProxyTexts {
  std::string metrics = {}, rejected = {};  // the answers to kMetricsTarget and kRejectedTarget
  std::string routes = {};
  std::string log = {};  // the end of the access log since the previous reading
};
// By router. RouteSample::traffic has the totals since the proxy's start.
using ProxyReading = std::map<std::string, usage::RouteSample>;
Result<ProxyReading> read_proxy(const ProxyTexts& texts);

}  // namespace core::ingress
