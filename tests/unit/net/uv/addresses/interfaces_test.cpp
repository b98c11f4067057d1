// SPDX-License-Identifier: MPL-2.0
#include "net/uv/addresses/interfaces.h"

#include <catch2/catch.hpp>

#include "net/uv/address.h"

using net::uv::best_address;
using net::uv::default_route;
using net::uv::default_route_v6;
using net::uv::Interface;
using net::uv::Reach;
using net::uv::Routes;

namespace {

const std::string kHead =
    "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n";

const Interface kLoopback{.name = "lo", .addresses = {{"127.0.0.1", 8}, {"::1", 128}}, .loopback = true};
const Interface kDocker{.name = "docker0", .addresses = {{"172.17.0.1", 16}}};
const Interface kWire{.name = "eth0", .addresses = {{"203.0.113.5", 24}}};
const Interface kTunnel{.name = "tun0", .addresses = {{"10.8.0.6", 24}}, .point_to_point = true};

std::string ip_of(const std::vector<Interface>& interfaces, const Routes& routes = {}, bool v6 = false) {
  const auto found = best_address(interfaces, routes, v6);
  return found ? found->ip : "none";
}

}  // namespace

TEST_CASE("an address that is bound is the one to be reached at, a wildcard is not", "[uv][interfaces]") {
  CHECK(net::uv::reachable("127.0.0.1").ip == "127.0.0.1");
  CHECK(net::uv::reachable("10.1.2.3").ip == "10.1.2.3");
  CHECK(net::uv::reachable("::1").ip == "::1");
  for (const auto* wildcard : {"0.0.0.0", "::"}) {
    const auto ip = net::uv::reachable(wildcard).ip;
    CHECK(net::uv::is_ip(ip));
    CHECK(ip != wildcard);
    CHECK(net::uv::is_own_address(ip));
  }
  CHECK_FALSE(net::uv::is_own_address("192.0.2.1"));
}

TEST_CASE("the default route is the one the kernel prefers, with its gateway", "[uv][interfaces]") {
  CHECK_FALSE(default_route(kHead));
  CHECK_FALSE(default_route(""));
  const auto route = default_route(kHead +
                                   "wlan0\t00000000\t0101A8C0\t0003\t0\t0\t600\t00000000\t0\t0\t0\n"
                                   "eth0\t00000000\t017100CB\t0003\t0\t0\t100\t00000000\t0\t0\t0\n"
                                   "down0\t00000000\t017100CB\t0002\t0\t0\t1\t00000000\t0\t0\t0\n"
                                   "eth0\t007100CB\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0\n");
  REQUIRE(route);
  CHECK(route->interface == "eth0");
  CHECK(route->gateway == "203.0.113.1");
}

TEST_CASE("a VPN's two halves of everything are not the default route", "[uv][interfaces]") {
  const auto halves = kHead +
                      "tun0\t00000000\t0100080A\t0003\t0\t0\t0\t00000080\t0\t0\t0\n"
                      "tun0\t00000080\t0100080A\t0003\t0\t0\t0\t00000080\t0\t0\t0\n";
  CHECK_FALSE(default_route(halves));
  const auto route = default_route(halves + "eth0\t00000000\t017100CB\t0003\t0\t0\t100\t00000000\t0\t0\t0\n");
  REQUIRE(route);
  CHECK(route->interface == "eth0");
  CHECK(ip_of({kLoopback, kTunnel, kWire}, {.v4 = route, .v6 = {}}) == "203.0.113.5");
}

TEST_CASE("the default route of IPv6 is found, what the kernel refuses is none", "[uv][interfaces]") {
  const std::string none(32, '0');
  const auto line = [&](const char* length, const char* metric, const char* flags, const char* name) {
    return none + " " + length + " " + none + " 00 fe800000000000000000000000000001 " + metric +
           " 00000001 00000000 " + flags + " " + name + "\n";
  };
  CHECK_FALSE(default_route_v6(line("00", "ffffffff", "00200200", "lo") +
                               line("01", "00000001", "00000003", "tun0")));
  const auto route = default_route_v6(line("00", "00000400", "00000003", "eth1") +
                                      line("00", "00000064", "00000003", "eth0"));
  REQUIRE(route);
  CHECK(route->interface == "eth0");
}

TEST_CASE("the address for others is that of the default route, not that of a bridge for containers",
          "[uv][interfaces]") {
  const Routes routed{.v4 = {{"eth0", "203.0.113.1"}}, .v6 = {}};
  CHECK(ip_of({kLoopback, kDocker, kWire}, routed) == "203.0.113.5");
  CHECK(ip_of({kLoopback, kDocker, kWire}) == "203.0.113.5");
  CHECK(ip_of({kLoopback, kDocker, kTunnel}) == "172.17.0.1");
  CHECK(ip_of({kLoopback}) == "127.0.0.1");
  CHECK(ip_of({}) == "none");
  CHECK(best_address({kLoopback, kWire}, routed, false)->reach == Reach::all);
  CHECK(best_address({kLoopback, kWire}, {}, false)->reach == Reach::link);
  CHECK(best_address({kLoopback, kDocker}, {}, false)->reach == Reach::some);
  CHECK(best_address({kLoopback}, {}, false)->reach == Reach::host);
}

TEST_CASE("of several addresses of an interface the one counts that its gateway talks to",
          "[uv][interfaces]") {
  const Interface two{.name = "eth0", .addresses = {{"10.0.0.5", 24}, {"192.0.2.5", 24}}};
  CHECK(ip_of({two}, {.v4 = {{"eth0", "192.0.2.1"}}, .v6 = {}}) == "192.0.2.5");
  CHECK(ip_of({two}, {.v4 = {{"eth0", "10.0.0.1"}}, .v6 = {}}) == "10.0.0.5");
  CHECK(ip_of({two}) == "10.0.0.5");
}

TEST_CASE("an address of IPv6 is for others only where it is listened at", "[uv][interfaces]") {
  const Interface six{.name = "eth0", .addresses = {{"2001:db8::5", 64}}};
  CHECK(ip_of({kLoopback, six}, {.v4 = {}, .v6 = {{"eth0", ""}}}, true) == "2001:db8::5");
  CHECK(ip_of({kLoopback, six}, {.v4 = {}, .v6 = {{"eth0", ""}}}, false) == "127.0.0.1");
  Interface both = kWire;
  both.addresses.push_back({"2001:db8::5", 64});
  CHECK(ip_of({kLoopback, both}, {.v4 = {{"eth0", "203.0.113.1"}}, .v6 = {{"eth0", ""}}}, true) ==
        "203.0.113.5");
}
