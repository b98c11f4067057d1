// SPDX-License-Identifier: MPL-2.0
// A node's snapshots: thinning, rounds, and the wait before a deployment.
#include <catch2/catch.hpp>

#include "core/base/limits/snapshots.h"
#include "core/features/volumes/client/copies.h"
#include "core/features/volumes/client/snapshots/snapshotter.h"
#include "core/features/volumes/client/snapshots/staging.h"
#include "core/features/volumes/client/snapshots/start_hold.h"
#include "core/features/volumes/client/snapshots/thinning.h"
#include "tests/support/host_volume_scene.h"
#include "tests/support/volume_pool.h"

using namespace core;
using namespace core::client::snapshots;

namespace {

const WallTime kFirstSnapshot = WallTime{} + 400'000h;

// A node with one volume in its pool. It answers each call at once.
struct SnapshottingNode {
  test::MemoryVolumeDisk disk;
  test::MemoryPool pool{disk};
  test::MemorySnapshots store{disk, pool};
  model::NodeOrders orders{.volumes = {{test::dynamic_host_volume(1), {}}}};
  model::DynamicHostVolume& volume = orders.volumes[0].volume;
  Snapshotter machine{volume.node};
  Duration time = 1h, clock_error = {};
  std::vector<model::NodeInventory> reports;

  SnapshottingNode() {
    volume.snapshots = {.keep = 10min};
    volume.state = model::DynamicHostVolumeState::ready;
    disk.directories[volume.id] = {1};
    disk.pooled.insert(volume.id);
    REQUIRE(disk.put_mark({.volume = volume}).ok());
    follow();
  }
  WallTime wall() const { return kFirstSnapshot + time; }
  void follow() {
    orders.time = {wall()};
    tell(std::make_shared<const model::NodeOrders>(orders));
  }
  void tell(const Snapshotter::Input& input) {
    for (const auto& call : machine.step(input, {Instant(time), wall() + clock_error}).calls.started) {
      if (const auto* round = std::get_if<Round>(&call.request))
        tell(Snapshotter::Replied{call.id,
                                  {run_round(disk, pool, store, *round, wall() + clock_error).value()}});
      if (const auto* report = std::get_if<model::NodeInventory>(&call.request))
        reports.push_back(*report), tell(Snapshotter::Replied{call.id, {Unit{}}});
    }
  }
  void pass(Duration span) {
    for (const auto end = time + span; time < end;) time += 1s, tell(client::Woke{});
  }
  std::vector<model::VolumeSnapshot> snapshots() const {
    return store.series.contains(volume.id) ? store.series.at(volume.id).snapshots
                                            : std::vector<model::VolumeSnapshot>();
  }
};

}  // namespace

TEST_CASE("snapshots are thinned with their age, and each time keeps one shortly before it",
          "[volumes][snapshots]") {
  std::vector<model::VolumeSnapshot> all;
  const auto marked = kFirstSnapshot + 30h + 10s;
  auto now = kFirstSnapshot;
  for (; now < kFirstSnapshot + 60h; now = now + 10s) {
    all.push_back({{now}, now == marked ? std::optional(model::DeploymentMark{}) : std::nullopt});
    for (const auto time : surplus(all, 48h, now))
      std::erase_if(all, [&](const auto& one) { return one.time.at == time; });
  }
  CHECK(all.size() < 220);
  CHECK(now - all.front().time.at > 46h);
  CHECK(now - all.front().time.at <= 48h + 10s);
  CHECK(std::ranges::count(all, marked, [](const auto& one) { return one.time.at; }) == 1);
  for (std::size_t i = 1; i < all.size(); ++i) {
    const auto age = now - all[i - 1].time.at;
    CHECK(all[i].time.at - all[i - 1].time.at <= (age < 15min ? 10s
                                                  : age < 1h  ? 1min
                                                  : age < 6h  ? 10min
                                                              : 1h));
  }
}

TEST_CASE("a node takes a snapshot at each interval, and reports once a minute", "[volumes][snapshots]") {
  SnapshottingNode node;
  node.pass(5min);
  CHECK(node.snapshots().size() == 31);
  CHECK(node.reports.size() == 6);
}

TEST_CASE("a clock that jumps ahead expires no snapshot", "[volumes][snapshots]") {
  SnapshottingNode node;
  node.pass(1min);
  node.clock_error = 1000h;
  node.pass(10s);
  CHECK(node.snapshots().size() == 8);
}

TEST_CASE("on a full disk the oldest snapshots give way, and that is reported at once",
          "[volumes][snapshots]") {
  SnapshottingNode node;
  node.pass(125s);
  const auto before = node.snapshots();
  node.store.room.disk_free = 8 * limits::kGiB;
  node.store.bytes[node.volume.id] = limits::kGiB;
  node.pass(30s);
  CHECK(node.snapshots().front().time.at == before.at(2).time.at);
  CHECK(node.snapshots().back().time.at == before.back().time.at);
  CHECK_THAT(node.reports.back().volumes.at(0).fault, Catch::Contains("almost full"));
}

TEST_CASE("snapshots stay on a full disk if erasing them would not help", "[volumes][snapshots]") {
  SnapshottingNode node;
  node.pass(1min);
  const auto oldest = node.snapshots().front().time.at;
  node.store.room.disk_free = limits::kGiB;
  SECTION("they take little space") { node.store.bytes[node.volume.id] = GENERATE(0, 100) * limits::kMiB; }
  SECTION("their image file has room, and gives none back") {
    node.store.bytes[node.volume.id] = limits::kGiB;
    node.store.room.image_free = 4 * limits::kGiB;
  }
  node.pass(3min);
  CHECK(node.snapshots().front().time.at == oldest);
}

TEST_CASE("the newest snapshot and those before deployments never give way", "[volumes][snapshots]") {
  SnapshottingNode node;
  node.pass(1min);
  node.store.series.at(node.volume.id).snapshots.at(1).before.emplace();
  const auto before = node.snapshots();
  node.store.room.disk_free = 0;
  node.store.bytes[node.volume.id] = limits::kGiB;
  node.pass(5min);
  REQUIRE(node.snapshots().size() == 2);
  CHECK(node.snapshots().front().before);
  node.pass(10min);
  REQUIRE(node.snapshots().size() == 1);
  CHECK(node.snapshots().back().time.at == before.back().time.at);
}

TEST_CASE("the snapshots of a deleted volume are erased, unless the servers were restored",
          "[volumes][snapshots]") {
  SnapshottingNode node;
  node.orders.deleted = {node.volume.id};
  node.orders.epoch = GENERATE(Index{}, Index{9});
  node.orders.volumes.clear();
  node.follow();
  CHECK(node.store.series.empty() == (node.orders.epoch == Index{}));
}

TEST_CASE("a deployment gets one snapshot, and none if the node learns of it late", "[volumes][snapshots]") {
  SnapshottingNode node;
  node.pass(3s);
  const auto delay = GENERATE(as<Duration>(), 1s, limits::kDeploymentSnapshotWait);
  const model::DeploymentMark mark{{"shop"}, {}, 3, 4};
  node.orders.deployments = {
      {node.volume.ns, node.volume.id, node.volume.node, mark, {node.wall() + -delay}}};
  node.follow();
  CHECK(node.reports.back().volumes.at(0).followed == std::vector{mark});
  node.follow();
  node.pass(20s);
  CHECK(std::ranges::count(node.snapshots(), mark, &model::VolumeSnapshot::before) == (delay == 1s ? 1 : 0));
}

TEST_CASE("a new version's task waits while the servers await its snapshot, for a minute at most",
          "[volumes][snapshots]") {
  model::Job job;
  job.id = {"shop"};
  job.version = 4;
  job.groups.emplace_back().volumes["data"].create.emplace().snapshots.emplace();
  model::Allocation alloc;
  alloc.job_id = job.id;
  alloc.job = std::make_shared<const model::Job>(job);
  StartHold hold;
  const auto asked = hold.step(StartHold::Starting{std::make_shared<const model::Allocation>(alloc)}, {})
                         .calls.started.at(0)
                         .id;
  CHECK_FALSE(hold.may_start(alloc));
  const bool is_awaited = GENERATE(true, false), is_late = GENERATE(true, false);
  model::NodeOrders orders;
  if (is_awaited) orders.awaiting = {alloc.job_key()};
  (void)hold.step(StartHold::Replied{asked, {orders}},
                  {Instant(is_late ? limits::kDeploymentSnapshotWait : 1s), {}});
  CHECK(hold.may_start(alloc) == (!is_awaited || is_late));
}

TEST_CASE("a caller cannot choose the id of the volume that its copy becomes", "[volumes][snapshots]") {
  const auto victim = test::dynamic_host_volume(2);
  const auto entry =
      staged_entry({test::dynamic_host_volume(1), {}}, {.name = "new"}, victim.node, victim.id, {});
  CHECK(entry.volume.id != victim.id);
}

TEST_CASE("a copy is staged only for the volume that the caller may read", "[volumes][snapshots]") {
  SnapshottingNode node;
  StageRequest request{test::uuid(5),
                       node.volume.id,
                       GENERATE(model::CopyKind::live, model::CopyKind::snapshot),
                       "",
                       {node.wall()}};
  const auto finds = [&](const Permitted& permitted) {
    return find_source(node.disk, node.pool, node.store, node.orders, permitted, request, node.wall()).ok();
  };
  CHECK(finds({node.volume.ns, node.volume.name}));
  CHECK_FALSE(finds({node.volume.ns, "other"}));
  CHECK_FALSE(finds({"other", node.volume.name}));
  request.target.path = GENERATE("../x", "/etc", "a//b", "a/./b");
  CHECK_FALSE(finds({node.volume.ns, node.volume.name}));
}
