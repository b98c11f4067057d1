// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;

TEST_CASE("an allocation with a lease is lost only when its tasks must have ended", "[sched][lease]") {
  test::SmallCluster world;
  world.add_nodes(2);
  const auto leased = [](bool stop) {
    return test::JobBuilder("web").group("api", 1).task("server").with([stop](Job& job) {
      job.groups[0].stop_after_client_disconnect = 10min;
      job.groups[0].tasks[0].kill_timeout = 20s;
      job.stop = stop;
    });
  };
  auto job = world.add(leased(false));
  world.run(*job);
  world.settle();
  const auto first = world.live(*job).at(0);
  const auto stopped = GENERATE(0, 1, 2);  // never, before the node is down, after that
  if (stopped == 1) world.run(*(job = world.add(leased(true))));
  world.set_node(first->node_id, NodeStatus::down);
  if (stopped == 2) job = world.add(leased(true));
  const auto waits = world.run(*job, trigger::kNodeUpdate);
  REQUIRE(waits.follow_ups.size() == 1);
  CHECK(waits.follow_ups[0].wait_until.at - world.now() > 10min + 15s);
  REQUIRE(waits.plan.stops.size() == 1);
  CHECK(waits.plan.stops[0].only_notes() == (stopped == 0));
  CHECK(!waits.plan.stops[0].client_status);
  CHECK(world.run(*job).canceled.empty());

  world.pass(waits.follow_ups[0].wait_until.at - world.now());
  const auto over = world.run(waits.follow_ups[0]);
  REQUIRE(over.plan.stops.size() == 1);
  CHECK(over.plan.stops[0].client_status == ClientStatus::lost);
}
