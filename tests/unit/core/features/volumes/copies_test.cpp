// SPDX-License-Identifier: MPL-2.0
// What a node does with orders that are wrong, and with its trash. The cluster simulator has the races.
#include "core/features/volumes/client/copies.h"

#include <catch2/catch.hpp>

#include "core/features/volumes/client/reconcile.h"
#include "tests/support/host_volume_scene.h"
#include "tests/support/volume_disk.h"

using namespace core;
using namespace core::model;

namespace {

// A node with a volume of release 0.4, which has one write.
struct GuardingNode {
  test::MemoryVolumeDisk disk;
  NodeId self{test::uuid(1)};
  DynamicHostVolume volume = test::on(self, test::dynamic_host_volume(1));
  NodeOrders orders{.has_all_backups = true};
  VolumeMove move;
  WallTime now{1'800'000'000'000'000'000};
  bool listed = true;

  GuardingNode() {
    disk.directories[volume.id] = {1};
    move.id = test::uuid(0xc000);
    move.target = NodeId{test::uuid(2)};
    move.epoch = Index{};
    REQUIRE(offers());
  }
  client::volumes::Copies copies() { return {disk, now}; }
  client::volumes::Passed pass(const client::volumes::Names& in_use = {}) {
    orders.volumes.assign(listed ? 1 : 0, {volume, Index{1}});
    return client::volumes::reconcile(disk, {self, std::make_shared<const NodeOrders>(orders), {}, {}},
                                      in_use, now)
        .value();
  }
  bool offers() { return pass().offers.contains(volume.id); }
  void put_into_trash(TrashReason reason) {
    REQUIRE(client::volumes::Trash(disk, now).put(disk.marked.at(volume.id), reason).ok());
    listed = false;
  }
};

}  // namespace

TEST_CASE("a node neither offers nor deletes a copy of another generation", "[client][volumes]") {
  GuardingNode node;
  node.volume.generation = node.volume.generation.successor(test::uuid(5), {});
  CHECK_FALSE(node.offers());
  node.volume.state = DynamicHostVolumeState::deleting;
  node.volume.purge = true;
  CHECK_FALSE(node.pass().results.at(0).error.empty());
  CHECK(node.disk.directories.at(node.volume.id).contains(1));
}

TEST_CASE("no empty directory stands in for a volume", "[client][volumes]") {
  GuardingNode node;
  SECTION("on a new disk") {
    node.disk.marked.clear();
    node.disk.directories[node.volume.id].clear();
  }
  SECTION("servers from before its creation ask for it after it has moved") {
    node.put_into_trash(TrashReason::moved);
    node.pass();
    node.listed = true;
    node.volume.state = DynamicHostVolumeState::pending;
    node.volume.host_path.clear();
  }
  const auto passed = node.pass();
  CHECK(passed.offers.empty());
  CHECK(passed.results.empty());
  CHECK_FALSE(passed.copies.copies.at(0).fault.empty());
}

TEST_CASE("the source of a move is offered again only by the servers that have undone it",
          "[client][volumes]") {
  GuardingNode node;
  REQUIRE(node.copies().leave(node.move, node.volume).ok());
  CHECK(client::volumes::first_offers(node.disk, {}).empty());
  const bool restored = GENERATE(false, true);
  if (restored) node.orders.epoch = Index{7};
  CHECK(node.offers() == !restored);
}

TEST_CASE("no order of a move touches a live copy", "[client][volumes]") {
  GuardingNode node;
  CHECK_FALSE(node.copies().prepare(node.move, node.volume).ok());
  node.move.stage = GENERATE(MoveStage::cleaning, MoveStage::undoing);
  CHECK(node.copies().discard(node.move, node.volume).ok());
  CHECK(node.offers());
}

TEST_CASE("a copy that was replaced goes to the trash when its writer has stopped", "[client][volumes]") {
  GuardingNode node;
  const bool forked = GENERATE(false, true);
  node.orders.epoch = Index{7};
  if (forked) REQUIRE(node.offers());
  node.listed = false;
  node.orders.elsewhere[node.volume.id] = node.volume.generation.successor(test::uuid(5), {});
  CHECK(node.pass({{"default", "data"}}).superseded.empty() == forked);
  CHECK(node.disk.trashed.empty());
  CHECK(node.pass().copies.trash.empty() == forked);
  CHECK(node.disk.has(1));
}

TEST_CASE("the trash keeps data by the reason for which it is there", "[client][volumes]") {
  GuardingNode node;
  const auto reason = GENERATE(TrashReason::deleted, TrashReason::moved, TrashReason::replaced);
  node.put_into_trash(reason);
  node.now = node.now + 167h;
  REQUIRE(node.pass().copies.trash.size() == 1);
  bool kept = true;
  SECTION("a week has passed") {
    node.now = node.now + 1h;
    kept = reason == TrashReason::replaced;
  }
  SECTION("only the node's clock says so") { node.orders.time = {std::exchange(node.now, node.now + 1000h)}; }
  SECTION("the disk is short") {
    auto& trashed = node.disk.trashed.begin()->second;
    node.disk.missing = limits::kGiB;
    node.orders.time = {node.now};
    node.orders.redundant = {trashed.entry.id};
    SECTION("and the entry makes room") { kept = false; }
    SECTION("by far more than the entry takes") { node.disk.missing = 9 * limits::kGiB; }
    SECTION("but the entry is in the pool") { trashed.pooled = true; }
    SECTION("but it may be the volume's newest copy") { node.orders.redundant.clear(); }
    SECTION("but the servers were last heard long ago") { node.orders.time = {node.now + -1h}; }
  }
  SECTION("an operator empties it") {
    node.orders.erasing = {node.disk.trashed.begin()->first};
    kept = false;
  }
  node.pass();
  CHECK(node.disk.has(1) == kept);
}

TEST_CASE("an undelete that replaces a volume survives a crash at each point", "[client][volumes]") {
  GuardingNode node;
  node.put_into_trash(TrashReason::deleted);
  node.listed = true;
  node.volume.id = test::uuid(6);
  node.disk.directories[node.volume.id] = {2};
  REQUIRE(node.offers());
  node.volume.state = DynamicHostVolumeState::pending;
  node.volume.origin = {.trash = node.disk.trashed.begin()->first};
  node.volume.generation = node.volume.generation.successor(test::uuid(5), {});
  int changes = GENERATE(range(0, 7));
  node.disk.fails = [&] { return changes-- <= 0; };
  node.pass();
  changes = 100;
  CHECK(node.offers());
  CHECK(node.disk.directories.at(node.volume.id) == test::MemoryVolumeDisk::Data{1});
  CHECK(node.disk.has(2));
}

TEST_CASE("the source of a move stays in the trash while restored servers miss the volume",
          "[client][volumes]") {
  GuardingNode node;
  node.put_into_trash(TrashReason::moved);
  node.listed = GENERATE(true, false);
  node.now = node.now + 2 * limits::kTrashKept;
  CHECK(node.pass().copies.trash.size() == (node.listed ? 1 : 0));
}
