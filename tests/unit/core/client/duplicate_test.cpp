// SPDX-License-Identifier: MPL-2.0
// An agent whose node is held by another machine.
#include <catch2/catch.hpp>

#include "tests/unit/core/client/node.h"

using namespace test;

namespace {

const core::Error kHeldElsewhere{core::Errc::in_use, "duplicate"};

// The agent runs a task, and has just answered a refused heartbeat with a registration.
void displace(Node& node) {
  node.join();
  node.assign({place(Spec())}, 10);
  node.start();
  node.run(10s);
  REQUIRE(node.take<Heartbeat>());
  node.sent.clear();
  node.feed(HeartbeatFailed{kHeldElsewhere});
  const auto again = node.take<Register>();
  REQUIRE(again);
  CHECK_FALSE(again->was_duplicate);
}

}  // namespace

TEST_CASE("a refused heartbeat alone stops no task, since a restore causes one too", "[client]") {
  Node node;
  displace(node);
  node.feed(Registered{10s, "c1"});
  node.run(1s);
  CHECK_FALSE(node.client.alloc({"a1"})->stopping());
}

TEST_CASE("a duplicate stops its tasks, keeps their data, and sends only registrations", "[client]") {
  Node node;
  displace(node);
  node.feed(RegisterFailed{kHeldElsewhere});
  CHECK(node.client.alloc({"a1"})->stopping());
  CHECK_FALSE(node.client.alloc({"a1"})->removing());
  node.feed(ReportAccepted{});
  node.exit(0);
  node.run(31s);
  const auto again = node.take<Register>();
  REQUIRE(again);
  CHECK(again->was_duplicate);
  CHECK(node.sent.empty());
  CHECK_FALSE(node.take<Report>());
}
