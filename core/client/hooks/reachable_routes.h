// SPDX-License-Identifier: MPL-2.0
// The servers give all proxies the same routes. Each node takes out the instances that it cannot reach, so
// that needs no server.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/model/network/ipv4.h"

namespace core::client::hooks {

// `routes`: as core/features/ingress/proxy_config.h writes them. A service keeps its instances if all are in
// `silent`.
std::string reachable_routes(std::string_view routes, const std::vector<model::Ipv4Range>& silent);

}  // namespace core::client::hooks
