// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/client/firewall/neighbours.h"

using namespace core::client::firewall;
using Catch::Contains;

TEST_CASE("ports are published for their address, protocol and range", "[firewall]") {
  const Endpoint endpoint{
      .id = "a",
      .address = {"172.26.64.2", "fd00::2"},
      .ports = {{8080, 80, "tcp", "10.0.0.1"}, {7000, 7000, "udp", "", 5}, {9000, 90, "udp", "10.0.0.1", 2}}};
  const auto script = table_of({}, {endpoint}, {}).script;
  CHECK_THAT(script, Contains("ip daddr 10.0.0.1 tcp dport 8080 dnat ip to 172.26.64.2:80\n"));
  CHECK_THAT(script, !Contains("udp dport 8080") && !Contains("[fd00::2]:80"));
  CHECK_THAT(script, Contains("ipv6 fib daddr type local udp dport 7000-7004 dnat ip6 to fd00::2\n"));
  CHECK_THAT(script, Contains("map { 9000 : 172.26.64.2 . 90, 9001 : 172.26.64.2 . 91 }"));
}

TEST_CASE("the agent's port is passed over before any task's", "[firewall]") {
  const Settings settings{.own_ports = {{4646, 4646, "tcp", ""}}};
  const Endpoint taker{
      .id = "a", .address = {"172.26.64.2", ""}, .ports = {{4640, 4640, "tcp", "10.0.0.1", 10}}};
  const auto script = table_of(settings, {taker}, {}).script;
  CHECK(script.find("tcp dport 4646 return") < script.find("dport 4640-4649"));
  CHECK(overlap(settings.own_ports[0], taker.ports[0]));
  CHECK_FALSE(overlap(settings.own_ports[0], {4640, 4640, "tcp", "", 6}));
  CHECK_FALSE(overlap(settings.own_ports[0], {4646, 4646, "udp", ""}));
}

TEST_CASE("port 53 on all addresses leaves the node's own resolvers alone", "[firewall]") {
  const auto script = [](PortMapping port) {
    return table_of({}, {{.id = "a", .address = {"172.26.64.2", ""}, .ports = {std::move(port)}}}, {}).script;
  };
  const auto spared = Contains("ip daddr != { 169.254.53.53, 127.0.0.53, 127.0.0.54 } meta nfproto ipv4");
  CHECK_THAT(script({53, 53, "udp", ""}), spared);
  CHECK_THAT(script({50, 50, "tcp", "", 4}), spared);
  CHECK_THAT(script({50, 50, "tcp", "", 3}), !spared);
  CHECK_THAT(script({53, 53, "udp", "127.0.0.53"}), Contains("    ip daddr 127.0.0.53 udp dport 53 dnat"));
}

TEST_CASE("only the last resort of another firewall is overridden", "[firewall]") {
  const Passage passage{.bridge = true};
  ForeignChain chain{.family = "inet", .table = "mine", .name = "f", .forward = true};
  CHECK(nft_openings({}, passage, {chain}).empty());
  chain.drops = true;
  CHECK(nft_openings({}, passage, {chain}).starts_with("add rule inet mine f iifname \"nomad\" accept"));
  chain.refusal = 7;
  CHECK(nft_openings({}, passage, {chain}).starts_with("insert rule inet mine f position 7 "));
  chain.commented = {{3, "nomad: bridge nomad, direct routing"}, {4, "nomad: bridge other, direct routing"}};
  CHECK_THAT(nft_openings({}, passage, {chain}),
             Contains("delete rule inet mine f handle 3") && !Contains("handle 4"));
}

TEST_CASE("a locked table of firewalld is opened with a zone", "[firewall]") {
  const Passage passage{.bridge = true};
  ForeignChain chain{
      .family = "inet", .table = "firewalld", .name = "f", .forward = true, .refusal = 7, .locked = true};
  CHECK(nft_openings({}, passage, {chain}).empty());
  CHECK(needs_firewalld_zone(passage, {chain}));
  chain.names_bridge = true;
  CHECK_FALSE(needs_firewalld_zone(passage, {chain}));
}

TEST_CASE("the rules of release 0.3 go, and those of others stay", "[firewall]") {
  const Passage passage{.bridge = true, .taken_over = {{.id = "a1", .address = {"172.26.64.2", ""}}}};
  CHECK(iptables_nat_changes({}, passage, Family::ipv4, R"(-N CNI-DN-1
-N CNI-DN-2
-A CNI-HOSTPORT-DNAT -p tcp -m comment --comment "dnat name: \"nomad\" id: \"a1\"" -j CNI-DN-1
-A CNI-HOSTPORT-DNAT -p tcp -m comment --comment "dnat name: \"podman\" id: \"a1\"" -j CNI-DN-2
)") == R"(*nat
-D CNI-HOSTPORT-DNAT -p tcp -m comment --comment "dnat name: \"nomad\" id: \"a1\"" -j CNI-DN-1
-F CNI-DN-1
-X CNI-DN-1
COMMIT
)");
  const auto filter = iptables_filter_changes({}, passage, Family::ipv4, R"(-N NOMAD-ADMIN
-A NOMAD-ADMIN -s 192.0.2.1/32 -j DROP
-A NOMAD-ADMIN -d 172.26.64.0/20 -o nomad -j ACCEPT
)");
  CHECK_THAT(filter,
             Contains("-D NOMAD-ADMIN -d 172.26.64.0/20") && Contains("-I FORWARD -j NOMAD-FWD-nomad"));
  CHECK_THAT(filter, !Contains("192.0.2.1") && !Contains("-N NOMAD-ADMIN") && !Contains("-F NOMAD-ADMIN"));
}

TEST_CASE("a jump behind a rule that refuses every packet moves before it", "[firewall]") {
  const auto changes = [](const std::string& above) {
    return iptables_filter_changes(
        {}, {.bridge = true}, Family::ipv4,
        "-A FORWARD -s 192.0.2.1/32 -j DROP\n-A FORWARD " + above + "\n-A FORWARD -j NOMAD-FWD-nomad\n");
  };
  for (const char* all : {"-j DROP", "-j REJECT --reject-with icmp-host-prohibited",
                          "-m comment --comment last -j DROP", R"(-m comment --comment "the rest" -j DROP)"})
    CHECK_THAT(changes(all), Contains("-D FORWARD -j NOMAD-FWD-nomad\n-I FORWARD 2 -j NOMAD-FWD-nomad\n"));
  for (const char* some : {"-i eth1 -j REJECT --reject-with icmp-port-unreachable", "-j DROPPED"})
    CHECK_THAT(changes(some), !Contains(" FORWARD "));
}
