// SPDX-License-Identifier: MPL-2.0
// Which processor cores a node lends, and who runs on them.
#include <catch2/catch.hpp>

#include "agent/client/core_shares.h"
#include "agent/client/fingerprint/node_cores.h"
#include "tests/support/builders.h"

using namespace agent::client;
using core::model::CoreSet;

namespace {

core::model::Allocation with_cores(const std::string& id, const std::string& cores) {
  core::model::Allocation alloc;
  alloc.id = {id};
  if (!cores.empty())
    alloc.held = core::model::Holdings{{"main", {.cores = *CoreSet::parse(cores), .cpu = 0, .devices = {}}}};
  return alloc;
}

core::model::Node machine() {
  return test::NodeBuilder(1).resources(8000, 1024).attribute("cpu.numcores", "8").build();
}

}  // namespace

TEST_CASE("reserved cores are not given to other tasks", "[client][cores]") {
  CoreShares shares(*CoreSet::parse("0-3"));
  const auto plain = with_cores("a", ""), pinned = with_cores("b", "1-2"), greedy = with_cores("c", "0,3");
  CHECK_FALSE(shares.look_at(plain.id, &plain));
  CHECK(shares.idle());
  CHECK(shares.look_at(pinned.id, &pinned));
  CHECK_FALSE(shares.look_at(pinned.id, &pinned));
  CHECK(shares.of(pinned, "main") == "1-2");
  CHECK(shares.of(pinned, "beside") == "0,3");
  CHECK(shares.of(plain, "main") == "0,3");
  // Where nothing is left the others run anywhere.
  CHECK(shares.look_at(greedy.id, &greedy));
  CHECK(shares.of(plain, "main") == "0-3");
  CHECK(shares.look_at(greedy.id, nullptr));
  CHECK(shares.look_at(pinned.id, nullptr));
  CHECK(shares.idle());
}

TEST_CASE("a node keeps cores for itself, and lends some of the others", "[client][cores]") {
  agent::config::Client client;
  auto node = machine();
  SECTION("all of them, unless it is told otherwise") {
    CHECK(offer_cores(client, "0-7", node).text() == "0-7");
    CHECK(node.cores.text() == "0-7");
    CHECK(node.reserved.cpu == 0);
  }
  SECTION("some are its own, with their share of the cpu") {
    client.reserved.cores = "0-1";
    CHECK(offer_cores(client, "0-7", node).text() == "2-7");
    CHECK(node.cores.text() == "2-7");
    CHECK(core::model::capacity(node).cpu == 6000);
  }
  SECTION("some are for everybody") {
    client.reservable_cores = "4-5,9";
    CHECK(offer_cores(client, "0-7", node).text() == "0-7");
    CHECK(node.cores.text() == "4-5");
  }
  SECTION("none where control groups cannot keep tasks on them") {
    CHECK(offer_cores(client, "", node).empty());
    CHECK(node.cores.empty());
  }
}
