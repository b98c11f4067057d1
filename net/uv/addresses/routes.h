// SPDX-License-Identifier: MPL-2.0
// Finds the default route in the kernel's routing tables.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace net::uv {

struct DefaultRoute {
  std::string interface;
  std::string gateway;  // empty: the network is directly connected
};

// `table`: the text of /proc/net/route or /proc/net/ipv6_route. Of several default routes, returns the one
// with the lowest metric. The pair 0.0.0.0/1 and 128.0.0.0/1, with which VPNs override the default route
// without replacing it, does not count.
std::optional<DefaultRoute> default_route(std::string_view table);
std::optional<DefaultRoute> default_route_v6(std::string_view table);

}  // namespace net::uv
