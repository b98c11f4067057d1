// SPDX-License-Identifier: MPL-2.0
#include "agent/config/addresses.h"

#include <catch2/catch.hpp>

#include "agent/config/read.h"

using namespace agent::config;

namespace {

agent::addresses::Host host() {
  using agent::addresses::parse_network;
  const agent::addresses::Flags up{.up = true};
  return {.addresses = {{"lo", {.up = true, .loopback = true}, parse_network("127.0.0.1/8").value()},
                        {"eth0", up, parse_network("10.0.0.5/24").value()},
                        {"eth1", up, parse_network("10.1.0.5/24").value()}},
          .default_interface = "eth0"};
}

agent::addresses::Host unasked() {
  FAIL("the host is asked without a need");
  return {};
}

Config laid_over_defaults(std::string_view text) {
  const auto layer = parse(text, "agent.hcl");
  if (!layer.ok()) FAIL(layer.error().detail);
  auto config = defaults();
  merge(config, *layer);
  return config;
}

std::string fault(std::string_view text) {
  auto config = laid_over_defaults(text);
  const auto status = resolve_addresses(config, host);
  return status.ok() ? "" : status.error().detail;
}

}  // namespace

TEST_CASE("an announced address without a port has that of its service", "[agent][config][addresses]") {
  auto c = laid_over_defaults(
      "ports { rpc = 5647 serf = 5648 } advertise { http = \"a.example\" rpc = \"10.0.0.1\" serf = "
      "\"10.0.0.1:7\" }");
  REQUIRE(resolve_addresses(c, unasked).ok());
  CHECK(c.advertise.http == "a.example:4646");
  CHECK(c.advertise.rpc == "10.0.0.1:5647");
  CHECK(c.advertise.serf == "10.0.0.1:7");
  c.advertise.rpc = "fd00::1";
  REQUIRE(resolve_addresses(c, unasked).ok());
  CHECK(c.advertise.rpc == "[fd00::1]:5647");
}

TEST_CASE("a port alone is one of this host, where others are asked for something",
          "[agent][config][addresses]") {
  auto c = laid_over_defaults("telemetry { statsd_address = \":8125\" } consul { address = \":8500\" }");
  REQUIRE(resolve_addresses(c, unasked).ok());
  CHECK(c.telemetry.statsd_address == "127.0.0.1:8125");
  CHECK(c.consul.address == "127.0.0.1:8500");
}

TEST_CASE("a wildcard is not announced", "[agent][config][addresses]") {
  const auto* address = GENERATE("0.0.0.0", "0.0.0.0:4647", "::", "[::]:4647", "0:0:0:0:0:0:0:0");
  CAPTURE(address);
  CHECK(fault("advertise { rpc = \"" + std::string(address) + "\" }")
            .find("advertise.rpc = \"" + std::string(address) +
                  "\" is not an address that others can reach") == 0);
}

TEST_CASE("address templates are rendered wherever an address is", "[agent][config][addresses]") {
  auto c = laid_over_defaults(R"(bind_addr = "{{ GetPrivateIP }}"
addresses { http = "{{ GetInterfaceIP \"lo|eth1\" }}" }
advertise { rpc = "{{ GetInterfaceIP \"eth1\" }}:99" serf = "{{ GetInterfaceIP \"eth0\" }}" }
client { network_interface = "{{ GetDefaultInterfaces | attr \"name\" }}" })");
  REQUIRE(resolve_addresses(c, host).ok());
  CHECK(c.bind_addr == "10.0.0.5");
  CHECK(c.addresses.http == "10.1.0.5");
  CHECK(c.advertise.rpc == "10.1.0.5:99");
  CHECK(c.advertise.serf == "10.0.0.5:4648");
  CHECK(c.client.network_interface == "eth0");
}

TEST_CASE("a template that gives no address, or several, is refused with its setting",
          "[agent][config][addresses]") {
  CHECK(fault("bind_addr = \"{{ GetPublicIP }}\"") ==
        "bind_addr: {{ GetPublicIP }} matches no address on this host");
  CHECK(fault("advertise { http = \"{{ GetPrivateIPs }}\" }") ==
        "advertise.http: {{ GetPrivateIPs }} matches 10.0.0.5 10.1.0.5, but exactly one address is needed");
  CHECK(fault("addresses { rpc = \"{{ GetIP }}\" }") ==
        "addresses.rpc = \"{{ GetIP }}\": function \"GetIP\" not defined");
}

TEST_CASE("what is no address is not joined", "[agent][config][addresses]") {
  const auto refused = [](std::string_view text) {
    const auto status = check_joined(laid_over_defaults(text));
    return status.ok() ? std::string() : status.error().detail;
  };
  CHECK(refused("server { server_join { retry_join = [\"10.0.0.1\", \"a.example:4648\", \"[fd00::1]:4648\", "
                "\"fd00::1\"] } }")
            .empty());
  std::string text =
      GENERATE("client { server_join { retry_join = $ } }", "server { server_join { retry_join = $ } }",
               "server { retry_join = $ }", "server { start_join = $ }", "client { servers = $ }");
  text.replace(text.find('$'), 1, "[\"provider=aws tag_key=role tag_value=server\"]");
  CAPTURE(text);
  CHECK(refused(text).find("uses cloud auto-join, which this release does not support") != std::string::npos);
  CHECK(refused("client { servers = [\"http://10.0.0.1:4646\"] }").find("client.servers: ") == 0);
  CHECK(refused("client { servers = [\"10.0.0.1:port\"] }")
            .find("client.servers: bad address \"10.0.0.1:port\"") == 0);
}

TEST_CASE("an agent whose HTTP port strangers can reach says what they could do",
          "[agent][config][addresses]") {
  auto c = defaults();
  CHECK_FALSE(open_http(c).has_value());
  c.bind_addr = GENERATE("0.0.0.0", "10.0.0.1", "::");
  REQUIRE(open_http(c).has_value());
  CHECK(open_http(c)->find("whoever reaches the HTTP port (" + c.bind_addr + ":4646) can run any program") ==
        0);
  c.addresses.http = GENERATE("127.0.0.1", "::1", "127.0.0.53");
  CHECK_FALSE(open_http(c).has_value());
}
