// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/model/routes.h"

#include <format>

#include "core/base/limits/cluster_network.h"
#include "core/features/network/model/cluster_network.h"

namespace core::model {

Status check_routes(const Ipv4Range& range, const HostRoutes& routes) {
  for (const auto& route : routes) {
    const auto to = Ipv4Range::parse(route.to);
    // VPNs override the default route with a few very large ones.
    if (to && to->prefix >= limits::kNetworkPrefixMin && to->overlaps(range) &&
        !route.device.starts_with("nomad-"))
      return invalid(std::format("the range {} overlaps the route to {}{}", range.text(), route.to,
                                 route.device.empty() ? "" : " on " + route.device));
  }
  return ok_status();
}

// Hosts behind the default route cannot be seen, and other programs may add their routes later. So these
// ranges avoid the defaults that docs/reference/wireguard.md lists. No /11 is left between those.
std::vector<Ipv4Range> usual_ranges() {
  std::vector<Ipv4Range> out;
  for (const char* text : {"10.64.0.0/12", "10.80.0.0/13", "10.56.0.0/13", "198.18.0.0/15"})
    out.push_back(network_range(text).value());
  return out;
}

Result<Ipv4Range> choose_range(std::string_view given, const HostRoutes& routes) {
  if (!given.empty()) {
    TRY(const auto range, network_range(given));
    TRY(check_routes(range, routes));
    return range;
  }
  for (const auto& range : usual_ranges())
    if (check_routes(range, routes).ok()) return range;
  return invalid("all usual ranges are in use: name a free one with `nomad network enable -range`");
}

}  // namespace core::model
