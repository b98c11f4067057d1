// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "tests/unit/core/client/node.h"

using namespace test;
using core::model::DesiredStatus;

namespace {

Spec sticky() {
  Spec spec;
  spec.group().ephemeral_disk = core::model::EphemeralDisk{.sticky = true, .migrate = false, .size_mb = 300};
  return spec;
}

core::model::AllocPtr successor(const Spec& spec) {
  auto alloc = place(spec, "a2", 30);
  alloc->previous_allocation = AllocId{"a1"};
  return alloc;
}

core::model::AllocPtr stopped(const Spec& spec) {
  auto alloc = place(spec, "a1", 30);
  alloc->desired_status = DesiredStatus::stop;
  return alloc;
}

}  // namespace

TEST_CASE("an allocation that inherits data waits until the one before it is over", "[client]") {
  const auto spec = sticky();
  Node node;
  node.join();
  node.assign({place(spec)}, 20);
  node.start();
  node.assign({stopped(spec), successor(spec)}, 30);
  REQUIRE(node.take<KillTask>());
  CHECK(!node.take<PrepareAlloc>());

  SECTION("and then takes it over before any task of it starts") {
    node.exit(0);
    const auto prepare = node.take<PrepareAlloc>();
    REQUIRE(prepare);
    CHECK(prepare->alloc->id.text == "a2");
    CHECK(prepare->inherits);
    for (const auto& item : node.disk.allocs)  // an agent that dies now does it again
      if (item.alloc->id.text == "a2") CHECK(item.tasks.at("main").phase == Phase::pending);
    node.feed(AllocPrepared{{"a2"}, core::ok_status(), "brought along"});
    CHECK(node.take<StartTask>());
    CHECK(node.state("main", "a2").events.at(2).display_message == "brought along");
  }
  SECTION("or is stopped itself") {
    auto stop = std::make_shared<core::model::Allocation>(*successor(spec));
    stop->alloc_modify_index = Index{40};
    stop->desired_status = DesiredStatus::stop;
    node.assign({stopped(spec), stop}, 40);
    CHECK(node.client.alloc({"a2"})->done());
  }
}

TEST_CASE("data that is wanted is not collected, and a group without it does not wait", "[client]") {
  auto spec = sticky();
  Config config;
  config.collection.allocs_max = 1;
  Node node({}, config);
  node.join();
  node.assign({place(spec)}, 20);
  node.start();
  node.assign({stopped(spec)}, 25);
  node.exit(0);

  SECTION("sticky") {
    node.assign({stopped(spec), successor(spec)}, 30);
    CHECK(!node.take<RemoveAlloc>());
    CHECK(node.take<PrepareAlloc>()->inherits);
  }
  SECTION("not sticky") {
    node.assign({stopped(spec), successor(Spec{})}, 30);
    CHECK(node.take<RemoveAlloc>());
    CHECK(!node.take<PrepareAlloc>()->inherits);
  }
}

TEST_CASE("allocations of one version share its job, whenever they were fetched", "[client]") {
  Node node;
  node.join();
  const Spec spec;
  node.assign({place(spec, "a1")}, 20);
  node.assign({place(spec, "a1"), place(spec, "a2")}, 21);
  CHECK(node.client.alloc({"a1"})->alloc()->job == node.client.alloc({"a2"})->alloc()->job);
  Spec other;
  other.task().env["A"] = "b";
  node.assign({place(spec, "a1"), place(spec, "a2"), place(other, "a3")}, 22);
  CHECK(node.client.alloc({"a1"})->alloc()->job != node.client.alloc({"a3"})->alloc()->job);
}

TEST_CASE("an allocation waits until those that it preempts are over", "[client]") {
  const Spec spec;
  Node node;
  node.join();
  node.assign({place(spec)}, 20);
  node.start();
  auto urgent = place(spec, "a2", 30);
  urgent->preempted_allocations = {{"a1"}, {"gone"}};
  node.assign({stopped(spec), urgent}, 30);
  REQUIRE(node.take<KillTask>());
  CHECK(!node.take<PrepareAlloc>());
  node.exit(0);
  const auto prepare = node.take<PrepareAlloc>();
  REQUIRE(prepare);
  CHECK(prepare->alloc->id.text == "a2");
  CHECK(!prepare->inherits);
}
