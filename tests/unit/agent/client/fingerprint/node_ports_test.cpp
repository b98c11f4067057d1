// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/node_ports.h"

#include <catch2/catch.hpp>

#include "agent/config/config.h"
#include "core/sched/fleet/ports.h"

using namespace core;
using agent::config::Client;

namespace {

model::Node node_for(const std::function<void(Client&)>& set) {
  auto client = agent::config::defaults().client;
  set(client);
  model::Node node;
  auto& network = node.resources.networks.emplace_back();
  network.mode = "host";
  network.device = "eth0";
  network.cidr = "10.0.0.1/32";
  network.ip = "10.0.0.1";
  network.mbits = 1000;
  agent::client::reserve_ports(client, node);
  return node;
}

Result<sched::Networks> offer(const model::Node& node, std::int64_t port) {
  Rng rng(1);
  model::NetworkResource ask;
  ask.reserved_ports = {{.label = "web", .value = port}};
  return sched::PortIndex(node).offer({{"", {ask}}}, {}, rng);
}

}  // namespace

TEST_CASE("a reserved port is not given to a job, and neither is one inside a range", "[client][ports]") {
  const auto node = node_for([](Client& client) { client.reserved.reserved_ports = "22,8500-8600"; });
  for (const int port : {22, 8500, 8555, 8600}) {
    CAPTURE(port);
    CHECK(offer(node, port).error().detail == "reserved port collision web=" + std::to_string(port));
  }
  for (const int port : {21, 23, 8499, 8601}) CHECK(offer(node, port).ok());
  CHECK(model::node_to_api(node).find("\"ReservedHostPorts\":\"22,8500-8600\"") != std::string::npos);
}

TEST_CASE("ports that a host network reserves are kept too", "[client][ports]") {
  const auto node = node_for([](Client& client) {
    client.host_networks = {{.name = "public", .cidr = "", .interface = "", .reserved_ports = "443"}};
  });
  CHECK_FALSE(offer(node, 443).ok());
}
