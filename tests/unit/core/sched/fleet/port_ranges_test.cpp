// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/sched/fleet/ports.h"

using namespace core;

namespace {

sched::PortIndex one_address() {
  model::Node node;
  node.resources.networks.emplace_back().ip = "10.0.0.1";
  return sched::PortIndex(node);
}

sched::Networks range_ask(std::int64_t first, std::int64_t count, const char* protocol = "") {
  model::NetworkResource network;
  network.ip = "10.0.0.1";
  (first > 0 ? network.reserved_ports : network.dynamic_ports)
      .push_back({.label = "p", .value = first, .protocol = protocol, .count = count});
  return {{"", {network}}};
}

}  // namespace

TEST_CASE("a number can be taken once for each protocol", "[sched][ports]") {
  auto index = one_address();
  model::Allocation udp;
  udp.shared.change([](auto& shared) { shared.networks = range_ask(53, 0, "udp").at(""); });
  index.add(udp);
  CHECK(index.collides(range_ask(53, 0, "udp")));
  CHECK(index.collides(range_ask(53, 0)));
  CHECK_FALSE(index.collides(range_ask(53, 0, "tcp")));
  index.add(range_ask(53, 0, "tcp"));
  index.remove(udp);
  CHECK(index.collides(range_ask(53, 0, "tcp")));
  CHECK_FALSE(index.collides(range_ask(53, 0, "udp")));
}

TEST_CASE("a range needs all of its numbers", "[sched][ports]") {
  auto index = one_address();
  Rng rng(1);
  index.add(range_ask(105, 2));
  CHECK(index.offer(range_ask(100, 6), {}, rng).error().detail == "reserved port collision p=105");
  CHECK(index.offer(range_ask(100, 5), {}, rng).ok());
  CHECK(index.offer(range_ask(0, 6), {100, 112}, rng)->at("")[0].dynamic_ports[0].value == 107);
  CHECK_FALSE(index.offer(range_ask(0, 7), {100, 112}, rng).ok());
}

TEST_CASE("JSON has a port's protocol and count only if they are set", "[sched][ports]") {
  CHECK(to_json(model::Port{.label = "p"}) == R"({"Label":"p","Value":0,"To":0,"HostNetwork":"default"})");
  const model::Port range{.label = "p", .value = 5, .protocol = "udp", .count = 3};
  CHECK(*from_json<model::Port>(to_json(range)) == range);
  CHECK(host_ports_text(range) == "5-7/udp");
}
