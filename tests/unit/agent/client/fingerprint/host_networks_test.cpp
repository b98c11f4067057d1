// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/host_networks.h"

#include <catch2/catch.hpp>

using namespace agent;
using client::find_host_networks;
using core::model::HostNetworks;
using Troubles = std::vector<std::string>;

namespace {

const std::vector<net::uv::Interface> kInterfaces{
    {.name = "eth0", .addresses = {{"10.0.3.4", 16}, {"203.0.113.7", 24}, {"2001:db8::7", 64}}},
    {.name = "tailscale0", .addresses = {{"100.64.0.9", 32}}},
};

config::HostNetwork wanted(const std::string& cidr, const std::string& interface = "") {
  return {.name = "n", .cidr = cidr, .interface = interface, .reserved_ports = {}};
}

}  // namespace

TEST_CASE("a host network is the first address that is as the configuration says", "[client][networks]") {
  struct Example {
    std::string cidr, interface, ip;
  };
  const auto example =
      GENERATE(Example{"203.0.113.0/24", "", "203.0.113.7"}, Example{"10.0.0.0/14", "", "10.0.3.4"},
               Example{"100.64.0.9/32", "", "100.64.0.9"}, Example{"100.64.0.9", "", "100.64.0.9"},
               Example{"2001:db8::/60", "", "2001:db8::7"}, Example{"", "tailscale0", "100.64.0.9"},
               Example{"0.0.0.0/0", "tailscale0", "100.64.0.9"});
  CAPTURE(example.cidr, example.interface);
  Troubles troubles;
  CHECK(find_host_networks({wanted(example.cidr, example.interface)}, kInterfaces, troubles) ==
        HostNetworks{{"n", example.ip}});
  CHECK(troubles.empty());
}

TEST_CASE("a host network that is not there is left out", "[client][networks]") {
  Troubles troubles;
  CHECK(find_host_networks({wanted("10.0.8.0/21"), wanted("", "eth1"), wanted("10.0.0.0/8", "tailscale0")},
                           kInterfaces, troubles)
            .empty());
  CHECK(troubles.empty());
}

TEST_CASE("a host network that says nothing, or nonsense, is told of", "[client][networks]") {
  Troubles troubles;
  CHECK(
      find_host_networks({wanted(""), wanted("ten"), wanted("10.0.0.0/33")}, kInterfaces, troubles).empty());
  CHECK(troubles == Troubles{"host_network \"n\": the host_network block needs cidr or interface",
                             "host_network \"n\": \"ten\" is not an address",
                             "host_network \"n\": \"10.0.0.0/33\" is not a network like \"10.0.0.0/8\""});
}
