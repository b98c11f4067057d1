// SPDX-License-Identifier: MPL-2.0
// Finds out which of this host's addresses other hosts can reach.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "net/uv/addresses/routes.h"

namespace net::uv {

// An interface that is up, with its addresses; IPv6 link-local ones are left out.
struct Interface {
  struct Subnet {
    std::string ip;
    unsigned bits = 0;  // length of the network prefix
  };
  std::string name;
  std::vector<Subnet> addresses;
  bool loopback = false;
  bool running = true;          // the link is connected
  bool point_to_point = false;  // a tunnel
};
std::vector<Interface> interfaces();

// Which hosts can probably reach an address.
enum class Reach {
  host,  // this host alone: a loopback address
  some,  // containers on this host, or the other end of a tunnel
  link,  // hosts on the same local network
  all,   // every host: the interface has the default route
};
struct OwnAddress {
  std::string ip;
  std::string interface;
  Reach reach = Reach::host;
  friend bool operator==(const OwnAddress&, const OwnAddress&) = default;
};

struct Routes {
  std::optional<DefaultRoute> v4, v6;
};
// Reads /proc/net below `root`.
Routes routes(const std::string& root = "");

// The address with the widest reach; IPv4 is preferred to IPv6, which is considered only if `v6`. No value if
// there is no address at all.
std::optional<OwnAddress> best_address(const std::vector<Interface>& interfaces, const Routes& routes,
                                       bool v6);

// The address at which others reach a socket bound to `bound`: `bound` itself, or for a wildcard ("0.0.0.0",
// "::") the best address, or 127.0.0.1 if there is none.
OwnAddress reachable(const std::string& bound);
// Whether an interface that is up has this address.
bool is_own_address(const std::string& ip);
// Whether to switch from `known` to `found`, the best address now. The known one is kept as long as it exists
// and is equally good, because others use it.
bool replaces(const OwnAddress& found, const OwnAddress& known);

bool is_wildcard(std::string_view ip);

}  // namespace net::uv
