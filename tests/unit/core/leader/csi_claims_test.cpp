// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/leader/csi_claims.h"
#include "tests/support/csi_scene.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using namespace std::chrono_literals;

namespace {

struct Warehouse {
  test::MemoryState state;
  leader::CsiClaims claims{5min};
  Instant now{};
  WallTime wall{1'800'000'000'000'000'000};
  JobPtr job = test::JobBuilder("db").share();
  AllocPtr alloc;

  Warehouse() {
    tell(NodeChanged{test::NodeBuilder(1).share()});
    tell(JobChanged{job});
    set_client(ClientStatus::running);
    auto volume = test::csi_volume("data");
    CsiClaim claim;
    claim.node.text = test::uuid(1);
    take_csi_claim(volume, alloc->id, claim);
    tell(RecordChanged{std::make_shared<const Record>(to_record(volume))});
  }
  void tell(Fact fact) {
    const Change change{.index = Index{state.index().value + 1}, .fact = std::move(fact)};
    state.apply({change});
    claims.on_change(change, now);
  }
  void set_client(ClientStatus status) {
    const auto node = state.node(NodeId{test::uuid(1)});
    alloc = test::AllocBuilder(job, node).client(status).with([&](auto& a) { a.modify_time = wall; }).share();
    tell(AllocChanged{alloc});
  }
  std::size_t due() { return claims.take_due(state, now, wall).size(); }
  void pass(Duration time) {
    now += time;
    wall = wall + time;
  }
};

}  // namespace

TEST_CASE("whoever runs keeps a volume, whatever becomes of leaders", "[leader][csi]") {
  Warehouse w;
  CHECK(w.due() == 0);
  w.claims.rebuild(w.state, w.now);
  CHECK(w.due() == 0);
  w.pass(1h);
  CHECK(w.due() == 0);
}

TEST_CASE("a node that lives is given time to unmount", "[leader][csi]") {
  Warehouse w;
  w.due();
  w.set_client(ClientStatus::complete);
  CHECK(w.due() == 0);
  REQUIRE(w.claims.next_deadline());
  CHECK(*w.claims.next_deadline() == w.now + 5min);
  w.pass(5min);
  CHECK(w.due() == 1);
  CHECK(w.due() == 0);
  w.claims.agenda.close_batch()(false, w.now);
  w.pass(1s);
  CHECK(w.due() == 1);
}

TEST_CASE("a volume is free when its allocation was lost with its node", "[leader][csi]") {
  Warehouse w;
  w.due();
  w.set_client(ClientStatus::lost);
  CHECK(w.due() == 0);
  w.tell(NodeChanged{test::NodeBuilder(1).status(NodeStatus::down).share()});
  SECTION("at once") { CHECK(w.due() == 1); }
  SECTION("and by the next leader") {
    w.claims.rebuild(w.state, w.now);
    CHECK(w.due() == 1);
  }
}

TEST_CASE("who waits for a volume looks again when somebody gave one back", "[leader][csi]") {
  Warehouse w;
  auto volume = *find_csi_volume(w.state, "default", "data");
  const auto tell = [&] {
    return w.claims.on_change(
        {.index = Index{99}, .fact = RecordChanged{std::make_shared<const Record>(to_record(volume))}},
        w.now);
  };
  volume.claims[AllocId{"other"}];
  CHECK_FALSE(tell());
  volume.claims.erase(w.alloc->id);
  CHECK(tell());
  CHECK_FALSE(tell());
  volume.claims.clear();
  CHECK(tell());
}

TEST_CASE("a volume is free when its allocation was collected", "[leader][csi]") {
  Warehouse w;
  w.due();
  w.tell(AllocRemoved{w.alloc->id, w.alloc->node_id, key(*w.job)});
  CHECK(w.due() == 1);
}

TEST_CASE("the only writer of a volume keeps it while its node is down", "[leader][csi]") {
  Warehouse w;
  auto volume = *find_csi_volume(w.state, "default", "data");
  volume.claims.at(w.alloc->id).write = true;
  volume.claims.at(w.alloc->id).mode.access_mode = test::kReadWrite;
  w.tell(RecordChanged{std::make_shared<const Record>(to_record(volume))});
  w.tell(NodeChanged{test::NodeBuilder(1).status(NodeStatus::down).share()});
  w.set_client(ClientStatus::lost);
  if (GENERATE(false, true)) w.tell(AllocRemoved{w.alloc->id, w.alloc->node_id, key(*w.job)});
  w.pass(2h);
  CHECK(w.due() == 0);
  SECTION("until the node is removed") { w.tell(NodeRemoved{w.alloc->node_id, nullptr}); }
  SECTION("or is back, and has had time to stop it") {
    w.tell(
        NodeChanged{test::NodeBuilder(1).with([&](Node& node) { node.status_updated_at = w.wall; }).share()});
    CHECK(w.due() == 0);
    w.pass(5min);
  }
  CHECK(w.due() == 1);
}
