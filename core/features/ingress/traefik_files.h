// SPDX-License-Identifier: MPL-2.0
// The files of a proxy that follow from the settings alone. They are templates.
#pragma once

#include "core/features/ingress/records.h"

namespace core::ingress {

// Every proxy answers this path for any host: with 200, or with 503 while it is stopping.
inline constexpr const char* kHealthPath = "/.well-known/nomad/health";
// The label of the port at which a proxy answers its agent, on 127.0.0.1.
inline constexpr const char* kMetricsPort = "metrics";
inline constexpr const char *kMetricsTarget = "/metrics",
                            *kRejectedTarget = "/api/http/routers?status=disabled";

// `ports`: by the names of Traefik's entry points.
std::string static_config(const ProxySettings& settings, const std::map<std::string, std::int64_t>& ports);
// The metrics and access log that the HTTP proxy adds to static_config(), and the routers for its health
// check and API.
std::string observing_config(const ProxySettings& settings);
std::string own_routes();

}  // namespace core::ingress
