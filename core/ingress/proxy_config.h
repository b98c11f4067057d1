// SPDX-License-Identifier: MPL-2.0
// The dynamic configuration of Traefik, as a function of the state. A router is written only for hosts that
// its job has got, and a rule for any host is closed for the hosts of other namespaces. The names of routers,
// services and middlewares are valid within one namespace.
#pragma once

#include <cstdint>
#include <string>

#include "core/ingress/records.h"

namespace core::ingress {

// Both are JSON that Traefik's file provider reads as YAML.
std::string http_proxy_config(const model::StateView& view, const Book& book);
std::string tcp_proxy_config(const model::StateView& view, const Book& book, std::int64_t port);

// The paths of the variables with the certificates that the proxies serve, separated by spaces.
std::string served_certificates(const Book& book);

}  // namespace core::ingress
