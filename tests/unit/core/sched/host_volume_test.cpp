// SPDX-License-Identifier: MPL-2.0
// Where groups go that ask for host volumes which were made by command.
#include <catch2/catch.hpp>

#include "tests/support/csi_scene.h"
#include "tests/support/host_volume_scene.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::NodeBuilder;
using test::SmallCluster;

namespace {

using Reasons = std::map<std::string, std::int64_t>;

void put(SmallCluster& world, const Record& record) {
  world.state().apply({{.index = Index{world.state().index().value + 1},
                        .fact = RecordChanged{std::make_shared<const Record>(record)}}});
}

// A node with the volume.
DynamicHostVolume add_with(SmallCluster& world, std::uint64_t n, const DynamicHostVolume& volume) {
  const auto made = test::on(NodeId{test::uuid(n)}, volume);
  world.add(NodeBuilder(n).with(test::having(made)));
  put(world, to_record(made));
  return made;
}

JobBuilder using_volume(Volume request, const std::string& id = "db", std::int64_t count = 1) {
  return JobBuilder(id).group("db", count).task("server").with(test::asking_for(std::move(request)));
}

Reasons reasons(SmallCluster& world, const JobPtr& job) {
  const auto decision = world.run(*job);
  REQUIRE(decision.eval.failed_groups.contains("db"));
  CHECK(decision.follow_ups.at(0).escaped_computed_class);
  return decision.eval.failed_groups.at("db").constraint_filtered;
}

}  // namespace

TEST_CASE("a group goes to the node with its volume", "[sched][volumes]") {
  SmallCluster world;
  world.add_nodes(3);
  add_with(world, 7, test::dynamic_host_volume(1));
  const auto job = world.add(using_volume(test::host_volume_command()));
  world.run(*job);
  REQUIRE(world.live(*job).size() == 1);
  CHECK(world.live(*job)[0]->node_id.text == test::uuid(7));
}

TEST_CASE("a volume is had by jobs of its namespace, as it can be", "[sched][volumes]") {
  SmallCluster world;
  SECTION("not from another namespace") {
    auto volume = test::dynamic_host_volume(1);
    volume.ns = "apps";
    add_with(world, 1, volume);
    CHECK(reasons(world, world.add(using_volume(test::host_volume_command()))) ==
          Reasons{{"missing compatible host volumes", 1}});
  }
  SECTION("not in another way") {
    add_with(world, 1, test::dynamic_host_volume(1));
    CHECK(reasons(world,
                  world.add(using_volume(test::host_volume_command("data", "single-node-multi-writer")))) ==
          Reasons{{"host volume data is not available with access mode single-node-multi-writer", 1}});
  }
  SECTION("not to write, if it has one writer and the job does not ask to be that") {
    add_with(world, 1, test::dynamic_host_volume(1, "data", std::string(kOneWriter)));
    CHECK(reasons(world, world.add(using_volume(test::host_volume_command()))) ==
          Reasons{{"host volume data is not available with access mode single-node-writer", 1}});
  }
  SECTION("not while it is deleted") {
    auto volume = add_with(world, 1, test::dynamic_host_volume(1));
    volume.state = DynamicHostVolumeState::deleting;
    put(world, to_record(volume));
    CHECK(reasons(world, world.add(using_volume(test::host_volume_command()))) ==
          Reasons{{"host volume data is not ready", 1}});
  }
}

TEST_CASE("a volume with one writer has one, of any job", "[sched][volumes]") {
  SmallCluster world;
  const auto mode = std::string(kOneWriter);
  add_with(world, 1, test::dynamic_host_volume(1, "data", mode));
  const auto first = world.add(using_volume(test::host_volume_command("data", mode), "db", 2));
  const auto decision = world.run(*first);
  CHECK(world.live(*first).size() == 1);
  CHECK(decision.eval.failed_groups.at("db").constraint_filtered ==
        Reasons{{"host volume has a writer already", 1}});
  const auto second = world.add(using_volume(test::host_volume_command("data", mode), "other"));
  CHECK(reasons(world, second) == Reasons{{"host volume has a writer already", 1}});
  // With a volume of that name on another node, there is room.
  add_with(world, 2, test::dynamic_host_volume(2, "data", mode));
  world.run(*second);
  CHECK(world.live(*second).size() == 1);
}

TEST_CASE("a sticky allocation waits for the volume that it had", "[sched][volumes]") {
  SmallCluster world;
  const auto had = add_with(world, 1, test::dynamic_host_volume(1));
  add_with(world, 2, test::dynamic_host_volume(2));
  auto request = test::host_volume_command();
  request.sticky = true;
  const auto job = world.add(using_volume(request));
  VolumeClaim claim;
  claim.ns = "default";
  claim.id = volume_claim_id("default", "db.db[0]", "data");
  claim.volume_id = had.id;
  put(world, to_record(claim));
  SECTION("it is there") {
    world.run(*job);
    REQUIRE(world.live(*job).size() == 1);
    CHECK(world.live(*job)[0]->node_id == had.node);
  }
  SECTION("its node is away") {
    world.set_node(had.node, NodeStatus::down);
    CHECK(reasons(world, job) ==
          Reasons{{"host volume data is not the one that the allocation had before", 1}});
  }
}

TEST_CASE("instances may have a host volume each", "[sched][volumes]") {
  SmallCluster world;
  add_with(world, 1, test::dynamic_host_volume(1, "data[0]"));
  add_with(world, 2, test::dynamic_host_volume(2, "data[1]"));
  auto request = test::host_volume_command();
  request.per_alloc = true;
  const auto job = world.add(using_volume(request, "db", 2));
  world.run(*job);
  std::map<std::string, std::string> places;
  for (const auto& alloc : world.live(*job)) places[alloc->name] = alloc->node_id.text;
  CHECK(places ==
        std::map<std::string, std::string>{{"db.db[0]", test::uuid(1)}, {"db.db[1]", test::uuid(2)}});
}
