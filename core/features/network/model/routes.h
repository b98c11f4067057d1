// SPDX-License-Identifier: MPL-2.0
// Checks a range for the cluster network against the routes of a host.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/model/network/ipv4.h"

namespace core::model {

struct HostRoute {
  std::string to;  // a range; an address of the host is one of /32
  std::string device = {};
  std::int64_t mtu = 0;  // 0: the device's
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("To", &HostRoute::to);
    visit("Device", &HostRoute::device);
    visit("MTU", &HostRoute::mtu);
  }
  friend bool operator==(const HostRoute&, const HostRoute&) = default;
};
using HostRoutes = std::vector<HostRoute>;

// Errc::invalid names a route that the range would hide, or that would hide a part of it. Default routes do
// not count, nor those of the network's own devices.
Status check_routes(const Ipv4Range& range, const HostRoutes& routes);
// The ranges that a cluster gets unless its operator names one, best first.
std::vector<Ipv4Range> usual_ranges();
// `given`, or if that is empty the first usual range, provided that it passes check_routes().
Result<Ipv4Range> choose_range(std::string_view given, const HostRoutes& routes);

}  // namespace core::model
