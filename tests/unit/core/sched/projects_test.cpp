// SPDX-License-Identifier: MPL-2.0
// Where the services and volumes of a Compose project go, and how long they wait for their node.
#include <catch2/catch.hpp>

#include "core/base/limits/lost_machines.h"
#include "core/health/verdict.h"
#include "core/model/job/properties.h"
#include "core/model/settings/cluster_level.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;

namespace {

test::JobBuilder shop_project() {
  return test::JobBuilder("shop").with([](Job& job) { job.meta[kProjectMeta] = "shop"; });
}

auto creating_volume(const std::string& name) {
  return [name](Job& job) {
    auto& request = job.groups.back().volumes[name];
    request.source = name;
    request.create.emplace().plugin_id = "mkdir";
  };
}

test::NodeBuilder machine_of_size(std::uint64_t n, std::int64_t size) {
  return test::NodeBuilder(n)
      .resources(size, size)
      .attribute("plugins.host_volume.mkdir.version", "1")
      .attribute("network.modes", "bridge");
}

}  // namespace

TEST_CASE("a project spreads its services, volumes and replicas over machines of any size", "[sched]") {
  test::SmallCluster world(GENERATE(1U, 2U, 3U));
  world.options.algorithm = sched::Algorithm::spread;
  for (const auto n : {1U, 2U, 3U}) world.add(machine_of_size(n, n == 1 ? 64000 : 4000));
  const auto reserved = GENERATE(10, 64);
  auto project = shop_project();
  for (int i = 0; i < 11; ++i) {
    project.group((i < 7 ? "d" : "s") + std::to_string(i)).task("t", reserved, reserved);
    if (i < 7) project.with(creating_volume("v" + std::to_string(i)));
  }
  const auto job = world.add(project.group("web", 3).task("t", 3000, 3000));
  world.run(*job);
  std::map<NodeId, std::map<char, int>> kinds;
  for (const auto& alloc : world.live(*job)) ++kinds[alloc->node_id][alloc->task_group[0]];
  REQUIRE(kinds.size() == 3);
  for (auto& node : kinds) {
    CHECK(node.second['d'] >= 2);
    CHECK(node.second['s'] >= 1);
    CHECK(node.second['w'] == 1);
  }
}

TEST_CASE("a job creates no volume where one of its groups could not start", "[sched]") {
  test::SmallCluster world;
  auto fullest = machine_of_size(1, 1000);
  std::uint64_t expected = 2;
  std::int64_t taken = 81;
  SECTION("nothing is in the way") { expected = 1; }
  SECTION("its port is taken") { taken = 80; }
  SECTION("the firewall fails") {
    fullest.with([](Node& node) { node.conditions.push_back({.kind = ConditionKind::firewall}); });
  }
  world.add(fullest);
  world.run(*world.add(test::JobBuilder("other").group("g").task("t").static_port("http", taken)));
  world.add(machine_of_size(2, 8000));
  auto project = shop_project().group("php").task("t").with(creating_volume("files"));
  project.group("nginx").task("t").static_port("http", 80).with(creating_volume("files"));
  const auto job =
      world.add(project.with([](Job& made) { made.groups[1].networks[0].mode = NetworkMode::bridge; }));
  world.run(*job);
  REQUIRE(world.live(*job).size() == 2);
  for (const auto& alloc : world.live(*job)) CHECK(alloc->node_id.text == test::uuid(expected));
}

TEST_CASE("a port that keeps a job from creating its volume is named with its holder", "[sched]") {
  test::SmallCluster world;
  world.add(machine_of_size(1, 8000));
  world.run(*world.add(test::JobBuilder("other").group("g").task("t").static_port("http", 80)));
  auto project = shop_project().group("php").task("t").with(creating_volume("files"));
  project.group("nginx").task("t").static_port("http", 80).with(creating_volume("files"));
  CHECK_THAT(to_json(world.run(*world.add(project)).eval.failed_groups),
             Catch::Contains("port 80 of group nginx is held by another allocation"));
}

TEST_CASE("a service with a published port stays with its node", "[sched]") {
  test::SmallCluster world;
  world.options.algorithm = sched::Algorithm::spread;
  const auto home = world.add(machine_of_size(1, 1000))->id;
  auto project = shop_project().group("web").task("t").static_port("http", 80);
  const auto job = world.add(project);
  world.run(*job);
  world.settle();
  const auto first = world.live(*job).at(0)->id;
  world.add(machine_of_size(2, 8000));

  SECTION("in an update") {
    const auto placed = world.run(*world.add(project.task("more"))).plan.placements.at(0);
    CHECK(placed.id != first);
    CHECK(placed.node_id == home);
  }
  SECTION("while it is down") {
    world.set_node(home, NodeStatus::down);
    const auto timeout = world.run(*job, trigger::kNodeUpdate).follow_ups.at(0);
    CHECK(timeout.wait_until.at == world.now() + limits::kRebootAwaited);
    world.pass(2min);
    CHECK(world.run(*job).plan.placements.empty());
    CHECK_THAT(health::judge(world.state(), *job, world.now()).problem.value().remedy,
               Catch::Contains("nomad alloc stop"));
    SECTION("until the time is over") { world.pass(1min); }
    SECTION("until it is told to move") { world.mark_migrate(first); }
    CHECK(world.run(timeout).plan.placements.size() == 1);
    CHECK(world.state().alloc(first)->client_status == ClientStatus::lost);
  }
}

TEST_CASE("a service that is started again has canaries, unless it needs the containers that it has",
          "[sched]") {
  test::SmallCluster world;
  world.add(machine_of_size(1, 8000));
  // Returns the canaries of the next version. `starts`: how often the service was started again.
  const auto canaries_of = [&](const std::string& release, int starts) {
    const auto job = world.add(shop_project().group("web", 2).task("t").with([&](Job& next) {
      next.update.max_parallel = 1;
      next.update.canary = 2;
      next.groups[0].tasks[0].env["RELEASE"] = release;
      if (starts > 0) next.groups[0].meta[kStartedMeta] = std::to_string(starts);
    }));
    const auto canaries = std::ranges::count(world.run(*job).plan.placements, true, &Placement::canary);
    world.settle();
    return canaries;
  };
  const auto job = [&] { return world.state().job({"default", {"shop"}}); };
  const auto succeed = [&] {
    world.heal();
    world.set_deployment(*job(), DeploymentStatus::successful);
  };
  canaries_of("good", 0);
  succeed();
  const auto good = world.live(*job());

  SECTION("after a failed release") {
    REQUIRE(canaries_of("bad", 0) == 2);
    world.set_deployment(*job(), DeploymentStatus::failed);
    world.run(*job());
    world.settle();
    CHECK(canaries_of(GENERATE("worse", "bad", "good"), 1) == 2);
    for (const auto& alloc : good) CHECK_FALSE(world.state().alloc(alloc->id)->server_terminal());
  }
  SECTION("after an instance has failed, and in a later revert to that version") {
    world.set_client(good[0]->id, ClientStatus::failed);
    REQUIRE(canaries_of("good", 1) == 0);
    world.heal();
    world.run(*job());
    world.settle();
    succeed();
    REQUIRE(canaries_of("next", 1) == 2);
    world.heal();
    world.promote(*world.deployment(*job()));
    world.run(*job());
    world.settle();
    succeed();
    CHECK(canaries_of("good", 1) == 2);
  }
  SECTION("with a new release while an instance has failed") {
    world.set_client(good[0]->id, ClientStatus::failed);
    CHECK(canaries_of("next", 1) == 2);
  }
}

TEST_CASE("other instances do not wait for a reboot", "[sched]") {
  test::SmallCluster world;
  world.add_nodes(2);
  const auto job =
      world.add(GENERATE(true, false) ? shop_project().group("g").task("t")
                                      : test::JobBuilder("web").group("g").task("t").static_port("http", 80));
  world.run(*job);
  world.settle();
  world.set_node(world.live(*job).at(0)->node_id, NodeStatus::down);
  CHECK(world.run(*job, trigger::kNodeUpdate).plan.placements.size() == 1);
}

TEST_CASE("the allocation of compose run is not replaced, but that of a schedule is", "[sched][projects]") {
  const bool scheduled = GENERATE(false, true);
  test::SmallCluster world;
  world.add_nodes(2);
  const auto job =
      world.add(shop_project().type("batch").group("migrate").task("migrate").with([&](Job& made) {
        made.meta[kOneOffMeta] = "migrate";
        if (scheduled) made.parent_id = "shop.schedule.migrate";
      }));
  world.run(*job);
  const auto first = world.live(*job).at(0);
  world.set_client(first->id, GENERATE(ClientStatus::pending, ClientStatus::running));
  SECTION("its node is lost") {
    world.set_node(first->node_id, NodeStatus::down);
    world.pass(limits::kRebootAwaited);  // until then, what is not replaced waits for its node
  }
  SECTION("its node is drained") { world.mark_migrate(first->id); }
  for (int pass = 0; pass < 2; ++pass) {
    world.run(*job, trigger::kNodeUpdate);
    CHECK(world.live(*job).size() == (scheduled ? 1U : 0U));
  }
}
