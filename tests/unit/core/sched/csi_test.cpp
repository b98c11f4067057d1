// SPDX-License-Identifier: MPL-2.0
// Where groups go that ask for volumes of storage plugins.
#include <catch2/catch.hpp>

#include "tests/support/csi_scene.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::NodeBuilder;
using test::SmallCluster;

namespace {

using Counts = std::map<std::string, std::int64_t>;

JobBuilder storing(Volume request, std::int64_t count = 1) {
  return JobBuilder("db").group("db", count).task("server").with(test::asking_for(std::move(request)));
}

void add_volume(SmallCluster& world, const CsiVolume& volume) {
  world.state().apply({{.index = Index{world.state().index().value + 1},
                        .fact = RecordChanged{std::make_shared<const Record>(to_record(volume))}}});
}

Counts refusals(SmallCluster& world, const JobPtr& job) {
  const auto decision = world.run(*job);
  REQUIRE(decision.eval.failed_groups.contains("db"));
  CHECK(decision.follow_ups.at(0).escaped_computed_class);
  return decision.eval.failed_groups.at("db").constraint_filtered;
}

}  // namespace

TEST_CASE("a group goes where the plugin of its volume is", "[sched][csi]") {
  SmallCluster world;
  world.add(NodeBuilder(1));
  world.add(NodeBuilder(2).with(test::with_disks()));
  const auto job = world.add(storing(test::csi_volume_request("data")));
  SECTION("but nowhere without the volume") {
    CHECK(refusals(world, job) == Counts{{"missing CSI Volume data", 2}});
  }
  SECTION("and the reasons of other nodes are told") {
    add_volume(world, test::csi_volume("data"));
    world.run(*job);
    const auto live = world.live(*job);
    REQUIRE(live.size() == 1);
    CHECK(live[0]->node_id.text == test::uuid(2));
    CHECK(live[0]->metrics.value().constraint_filtered ==
          Counts{{"CSI plugin disks is missing from client", 1}});
  }
}

TEST_CASE("a node is passed over that cannot have the volume", "[sched][csi]") {
  SmallCluster world;
  const auto job = world.add(storing(test::csi_volume_request("data")));
  auto volume = test::csi_volume("data");
  SECTION("its plugin does not answer") {
    world.add(NodeBuilder(1).with(test::with_disks()).with([](Node& node) {
      node.csi_nodes.change([](auto& plugins) { plugins.at("disks").healthy = false; });
    }));
    add_volume(world, volume);
    CHECK(refusals(world, job) == Counts{{"CSI plugin disks is unhealthy on client", 1}});
  }
  SECTION("it is elsewhere") {
    world.add(NodeBuilder(1).with(test::with_disks()));
    volume.topologies = {{{{"zone", "dc9"}}}};
    add_volume(world, volume);
    CHECK(refusals(world, job) == Counts{{"did not meet topology requirement", 1}});
  }
  SECTION("it has as many as it can") {
    world.add(NodeBuilder(1).with(test::with_disks(false, 1)));
    auto other = test::csi_volume("other");
    CsiClaim claim;
    claim.node.text = test::uuid(1);
    take_csi_claim(other, AllocId{"x"}, claim);
    add_volume(world, other);
    add_volume(world, volume);
    CHECK(refusals(world, job) ==
          Counts{{"CSI plugin disks has the maximum number of volumes on client", 1}});
  }
  SECTION("another job has the volume") {
    world.add(NodeBuilder(1).with(test::with_disks()));
    CsiClaim claim;
    claim.node.text = test::uuid(1);
    claim.write = true;
    claim.mode = {test::kReadWrite, "file-system"};
    take_csi_claim(volume, AllocId{"x"}, claim);
    add_volume(world, volume);
    CHECK(refusals(world, job) == Counts{{"CSI volume data has exhausted its available writer claims", 1}});
  }
}

TEST_CASE("instances are placed each by its own volume", "[sched][csi]") {
  SmallCluster world;
  world.add(NodeBuilder(1).datacenter("dc1").with(test::with_disks()));
  auto request = test::csi_volume_request("data");
  request.per_alloc = true;
  const auto job = world.add(storing(request, 2));
  add_volume(world, test::csi_volume("data[1]"));
  const auto decision = world.run(*job);
  const auto live = world.live(*job);
  REQUIRE(live.size() == 1);
  CHECK(live[0]->name == "db.db[1]");
  CHECK(decision.eval.failed_groups.at("db").constraint_filtered ==
        Counts{{"missing CSI Volume data[0]", 1}});
}
