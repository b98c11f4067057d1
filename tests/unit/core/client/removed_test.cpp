// SPDX-License-Identifier: MPL-2.0
// A machine that was removed from the cluster.
#include <catch2/catch.hpp>

#include "tests/unit/core/client/node.h"

using namespace test;

TEST_CASE("a removed machine stops its tasks and keeps their directories", "[client]") {
  Node node;
  node.join();
  node.assign({place(Spec{})}, 20);
  node.start();
  node.feed(MachineRemoved{});
  REQUIRE(node.take<KillTask>());
  CHECK(!node.client.registered());
  node.exit(130);
  node.feed(MachineRemoved{});
  CHECK(!node.take<RemoveAlloc>());
  CHECK(node.client.allocs().size() == 1);
}

TEST_CASE("a refusal for any other reason stops no task", "[client]") {
  Node node;
  node.join();
  node.assign({place(Spec{})}, 20);
  node.start();
  node.feed(HeartbeatFailed{{core::Errc::denied, "this machine was removed from the cluster"}});
  CHECK(!node.take<KillTask>());
}
