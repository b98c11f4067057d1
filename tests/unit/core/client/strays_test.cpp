// SPDX-License-Identifier: MPL-2.0
// A client after the servers have restored a snapshot.
#include <catch2/catch.hpp>

#include "tests/unit/core/client/node.h"

using namespace test;

namespace {

constexpr Index kNewEpoch{5'000'000};

Spec sticky_spec() {
  Spec spec;
  spec.group().ephemeral_disk.emplace().sticky = true;
  return spec;
}

// Allocation "new" runs; the snapshot has "old" instead.
struct AfterRestore : Node {
  AfterRestore() {
    join();
    const auto newer = place(sticky_spec(), "new", 20);
    newer->create_index = Index{20};
    assign({newer}, 20);
    start();
  }
  void restore(bool with_old) {
    Assigned list{.index = kNewEpoch, .allocs = {}, .epoch = kNewEpoch};
    if (with_old) list.allocs[{"old"}] = kNewEpoch;
    feed(list);
    if (take<Fetch>()) feed(Fetched{{place(sticky_spec(), "old", kNewEpoch.value)}});
  }
  bool has_reported() {
    return std::ranges::any_of(take_all<Heartbeat>(),
                               [](const auto& one) { return one.settled == kNewEpoch; });
  }
};

}  // namespace

TEST_CASE("a node reports when what a restore dropped has ended and is unmounted", "[client][restore]") {
  AfterRestore node;
  node.feed(MountsChanged{{AllocId{"new"}}});
  node.restore(false);
  REQUIRE(node.take<KillTask>());
  CHECK_FALSE(node.has_reported());
  node.exit(0, "main", "new");
  CHECK_FALSE(node.has_reported());
  node.feed(MountsChanged{});
  CHECK(node.has_reported());
}

TEST_CASE("the sticky disk of a dropped allocation is removed only on request", "[client][restore]") {
  AfterRestore before;
  before.restore(false);
  before.exit(0, "main", "new");
  CHECK_FALSE(before.take<RemoveAlloc>());
  Node node(before.disk);
  node.join();
  node.feed(DiskMeasured{99, 99});
  CHECK_FALSE(node.take<RemoveAlloc>());
  node.feed(CollectAsked{});
  CHECK(node.take<RemoveAlloc>());
}

TEST_CASE("a restored allocation starts on the data of the one that ran after it", "[client][restore]") {
  AfterRestore node;
  node.restore(true);
  CHECK_FALSE(node.take<PrepareAlloc>());
  node.exit(0, "main", "new");
  CHECK(node.take<PrepareAlloc>().value().survivors == std::vector{AllocId{"new"}});
  node.feed(DiskMeasured{99, 99});
  CHECK_FALSE(node.take<RemoveAlloc>());
  node.feed(AllocPrepared{{"old"}, core::ok_status()});
  node.feed(DiskMeasured{99, 99});
  CHECK(node.take<RemoveAlloc>().value().alloc == AllocId{"new"});
}

TEST_CASE("an agent that dies before the data is taken over leaves that to the next", "[client][restore]") {
  AfterRestore before;
  before.restore(true);
  before.exit(0, "main", "new");
  REQUIRE(before.take<PrepareAlloc>());
  Node node(before.disk);
  node.join();
  node.feed(Assigned{.index = kNewEpoch, .allocs = {{{"old"}, kNewEpoch}}, .epoch = kNewEpoch});
  CHECK(node.take<PrepareAlloc>().value().survivors == std::vector{AllocId{"new"}});
}

TEST_CASE("an allocation stays stopped if the report of its end may reach the restored state",
          "[client][restore]") {
  Node node;
  node.join();
  node.assign({place({})}, 20);
  node.start();
  const auto stopped = place({}, "a1", 30);
  stopped->desired_status = core::model::DesiredStatus::stop;
  node.assign({stopped}, 30);
  node.exit(0);
  const bool in_flight = GENERATE(false, true);
  for (int round = 0; round < 3 && !in_flight; ++round) {
    node.run(1s);
    node.feed(ReportAccepted{});
  }
  node.feed(Assigned{.index = kNewEpoch, .allocs = {{{"a1"}, kNewEpoch}}, .epoch = kNewEpoch});
  node.feed(Fetched{{place({}, "a1", kNewEpoch.value)}});
  CHECK(node.client.alloc({"a1"})->done() == in_flight);
}

TEST_CASE("a task that was lost with its machine obeys the hold of a restore", "[client][restore]") {
  Node before;
  before.join();
  before.assign({place({})}, 20);
  before.start();
  Node node(before.disk);
  node.join();
  node.feed(AllocPrepared{{"a1"}, core::ok_status()});
  const auto attach = node.take<AttachTask>().value();
  node.feed(TaskLost{attach.task, attach.run, {core::Errc::not_found, "gone"}});
  Assigned list{.index = kNewEpoch, .allocs = {{{"a1"}, kNewEpoch}}, .epoch = kNewEpoch};
  list.waits[{"a1"}] = {{}, "Waiting for node two"};
  node.feed(list);
  node.feed(Fetched{{place({}, "a1", kNewEpoch.value)}});
  CHECK_FALSE(node.take<StartTask>());
  CHECK(node.last_text() == "Waiting for node two");
  list.waits.clear();
  node.feed(list);
  CHECK(node.take<StartTask>());
}
