// SPDX-License-Identifier: MPL-2.0
// The roll call after a restore: whom it waits for, what it holds back, and what ends it. And the plan.
#include "core/leader/roll_call.h"

#include <catch2/catch.hpp>

#include "core/model/cluster/cluster.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/restore_roll.h"
#include "core/server/cluster/restore_plan.h"
#include "core/server/commands/command.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"
#include "tests/support/csi_scene.h"
#include "tests/support/host_volume_scene.h"

using namespace core;
using namespace core::model;
using namespace std::chrono_literals;
using core::leader::RollCall;
using test::AllocBuilder;
using test::NodeBuilder;

namespace {

struct RollScene {
  static constexpr Index kEpoch{1000};
  RollScene() {
    put(NodeChanged{one});
    put(NodeChanged{two});
    roll.awaited = {{one->id, "one"}, {two->id, "two"}};
    store();
  }
  void put(Fact fact) { cluster.apply({{cluster.index().next(), std::move(fact)}}); }
  void store() {
    auto record = roll.record();
    record.create_index = kEpoch;
    put(RecordChanged{server::stored_record(std::move(record))});
  }
  void mark_down(Index at) {
    auto node = *two;
    node.status = NodeStatus::down;
    node.modify_index = at;
    put(NodeChanged{std::make_shared<const Node>(std::move(node))});
  }
  bool holds(bool writes) {
    auto job = test::JobBuilder().group("g", 1).build();
    if (writes) test::asking_for(test::csi_volume_request("disk"))(job);
    const auto alloc =
        AllocBuilder(std::make_shared<const Job>(std::move(job)), one).client(ClientStatus::running).share();
    return RestoreHold(*cluster.snapshot(), one->id).of(*alloc).has_value();
  }

  NodePtr one = NodeBuilder(1).share(), two = NodeBuilder(2).share();
  RestoreRoll roll;
  Cluster cluster;
};

}  // namespace

TEST_CASE("after a restore a start waits for the other nodes", "[leader][restore]") {
  RollScene s;
  CHECK(s.holds(false));
  SECTION("one that is down holds back only writers") {
    s.mark_down(RollScene::kEpoch.next());
    CHECK_FALSE(s.holds(false));
    CHECK(s.holds(true));
  }
  SECTION("the snapshot's word that it is down does not count at first") {
    s.mark_down(RollScene::kEpoch);
    CHECK(s.holds(false));
    s.roll.gathering = false;
    s.store();
    CHECK_FALSE(s.holds(false));
  }
  SECTION("nor does it when something else about the node changes") {
    s.roll.down_in_snapshot = {s.two->id};
    s.store();
    s.mark_down(RollScene::kEpoch.next());
    CHECK(s.holds(false));
  }
  SECTION("writers also wait for nodes that nobody knows of") {
    s.roll.awaited.erase(s.two->id);
    s.roll.incomplete = GENERATE(false, true);
    s.store();
    CHECK_FALSE(s.holds(false));
    CHECK(s.holds(true) == s.roll.incomplete);
  }
}

TEST_CASE("the roll has the nodes of both states", "[leader][restore]") {
  Cluster replaced, restored;
  replaced.apply(
      {{Index{1}, NodeChanged{NodeBuilder(1).share()}}, {Index{2}, NodeChanged{NodeBuilder(2).share()}}});
  restored.apply({{Index{1}, NodeChanged{NodeBuilder(1).share()}}});
  const auto roll = RestoreRoll::between(*replaced.snapshot(), *restored.snapshot());
  CHECK(roll.awaited.size() == 2);
  CHECK_FALSE(roll.incomplete);
  CHECK(RestoreRoll::between(*restored.snapshot(), *replaced.snapshot()).incomplete);
}

TEST_CASE("only a report of this epoch releases a node", "[leader][restore]") {
  RollScene s;
  const auto view = s.cluster.snapshot();
  const Instant begun{100s};
  RollCall call;
  call.rebuild(*view, begun);
  call.on_heartbeat(*view, s.one->id, Index{}, begun);
  CHECK_FALSE(call.advance(*view, begun));
  CHECK(call.next_deadline() == begun + RollCall::kGathering);
  CHECK(call.advance(*view, begun + RollCall::kGathering).value().released.empty());
  call.agenda.close_batch()(false, begun + RollCall::kGathering);
  call.on_heartbeat(*view, s.two->id, RollScene::kEpoch, begun + 45s);
  CHECK(call.advance(*view, begun + 45s).value().released == std::vector{s.two->id});
  call.agenda.close_batch()(false, begun + 45s);
  call.on_heartbeat(*view, s.one->id, RollScene::kEpoch, begun + 1min);
  CHECK(call.advance(*view, begun + 1min).value().released.size() == 2);
}

TEST_CASE("a heartbeat names the epoch 0 too, which servers of release 0.6 need", "[leader][restore]") {
  server::UpdateNodeStatus beat;
  beat.settled = Index{};
  CHECK(from_json<server::UpdateNodeStatus>(to_compact_json(beat)).value().settled.has_value());
}

TEST_CASE("the plan of a restore lists what differs", "[leader][restore]") {
  const auto node = NodeBuilder(1).share();
  const auto job = test::JobBuilder().group("g", 3).share();
  const auto with = [&](std::uint64_t first) {
    Cluster cluster;
    cluster.apply({{Index{1}, NodeChanged{node}}});
    for (const auto n : {first, first + 1})
      cluster.apply(
          {{cluster.index().next(), AllocChanged{AllocBuilder(job, node, n).id(test::uuid(n)).share()}}});
    return cluster.snapshot();
  };
  const auto plan = server::plan_restore(with(2).get(), *with(1));
  REQUIRE((plan.start.size() == 1 && plan.stop.size() == 1));
  CHECK(plan.start[0].alloc.text == test::uuid(1));
  CHECK(plan.stop[0].alloc.text == test::uuid(3));
  CHECK(plan.unchanged == 1);
  CHECK(plan.unknown.empty());
  const auto alone = server::plan_restore(nullptr, *with(1));
  CHECK(alone.start.size() == 2);
  CHECK(alone.unknown == std::vector{node->name});
}

TEST_CASE("a volume that the snapshot lacks is not created again before its node has reported",
          "[leader][restore]") {
  RollScene restored, replaced;
  const auto volume = test::on(replaced.two->id, test::dynamic_host_volume(1));
  replaced.put(RecordRemoved{replaced.cluster.snapshot()->record(kRestoreRollRecord)});
  replaced.put(RecordChanged{server::stored_record(level_record(kLevel5))});
  replaced.put(RecordChanged{server::stored_record(to_record(volume))});
  replaced.mark_down(Index{5});
  restored.roll = RestoreRoll::between(*replaced.cluster.snapshot(), *restored.cluster.snapshot());
  const auto refusal = [&](const std::string& name) {
    restored.store();
    return RestoreHold(*restored.cluster.snapshot(), restored.one->id).of_creation(volume.ns, name, false);
  };
  CHECK_THAT(refusal(volume.name), Catch::Contains(restored.two->name));
  CHECK(refusal("other") == "");
  CHECK_FALSE(restored.holds(true));
  restored.roll.awaited.clear();
  CHECK(refusal(volume.name) == "");
}
