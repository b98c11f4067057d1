// SPDX-License-Identifier: MPL-2.0
// Reads what Traefik says about its routers. Lines that are not understood are skipped.
#pragma once

#include "core/features/ingress/proxy_config.h"
#include "core/features/ingress/traffic/logged_request.h"

namespace core::ingress {

struct ProxyTexts {
  std::string metrics = {}, rejected = {};  // the answers to kMetricsTarget and kRejectedTarget
  std::string routes = {};
  std::string log = {};  // the end of the access log since the previous reading
};
// By router. RouteSample::traffic has the totals of the metrics since the proxy's start. The instances and
// paths are from the log.
using ProxyReading = std::map<std::string, usage::RouteSample>;
Result<ProxyReading> read_proxy(const ProxyTexts& texts);

}  // namespace core::ingress
