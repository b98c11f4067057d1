// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/assignment_stream.h"

#include <catch2/catch.hpp>

#include "core/base/rng.h"
#include "core/model/cluster/cluster.h"
#include "tests/support/builders.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using server::AssignmentStream;

namespace {

struct Scene {
  void put(std::uint64_t number, bool server_side = true) {
    const auto index = cluster.index().next();
    const auto before = cluster.snapshot()->alloc({test::uuid(number)});
    auto alloc =
        before ? *before
               : test::AllocBuilder(job, node).id(test::uuid(number)).index(index.value, index.value).build();
    if (server_side || !before) alloc.alloc_modify_index = index;
    cluster.apply({{index, AllocChanged{std::make_shared<const Allocation>(std::move(alloc)), server_side}}});
  }
  void remove(std::uint64_t number) {
    cluster.apply({{cluster.index().next(), AllocRemoved{{test::uuid(number)}, node->id, key(*job)}}});
  }
  AssignmentStream stream(bool additions) const {
    return AssignmentStream({.node = node->id, .secret_id = "", .additions = additions});
  }

  JobPtr job = test::JobBuilder().share();
  NodePtr node = test::NodeBuilder().share();
  Cluster cluster;
};

}  // namespace

TEST_CASE("a client is sent only new allocations if the others are as they were", "[server][assignment]") {
  Scene scene;
  const bool additions = GENERATE(true, false);
  auto stream = scene.stream(additions);
  const auto next = [&](const char* volumes = "") { return stream.next(*scene.cluster.snapshot(), volumes); };
  CHECK(!next().value().added);
  scene.put(1);
  CHECK(next().value().allocs.size() == 1);
  scene.put(2);
  const auto second = next().value();
  CHECK(second.added == additions);
  CHECK(second.allocs.size() == (additions ? 1 : 2));

  scene.put(1, false);
  CHECK(!next());
  SECTION("a change by the servers sends all") {
    scene.put(1);
    CHECK(!next().value().added);
  }
  SECTION("so does a removal") {
    scene.remove(1);
    scene.put(3);
    CHECK(next().value().allocs.size() == 2);
  }
  SECTION("a change of the host volumes is sent") { CHECK(next("other").value().host_volumes == "other"); }
}

TEST_CASE("a client that adds up what it is sent has its whole assignment", "[server][assignment]") {
  Rng rng(GENERATE(range(std::uint64_t{1}, std::uint64_t{6})));
  Scene scene;
  auto stream = scene.stream(true);
  std::map<AllocId, Index> whole;
  for (int step = 0; step < 300; ++step) {
    const auto number = rng.below(60);
    rng.chance(200) ? scene.remove(number) : scene.put(number, rng.chance(500));
    if (rng.chance(400)) continue;
    const auto view = scene.cluster.snapshot();
    if (auto item = stream.next(*view, "")) {
      server::complete(*item, whole);
      REQUIRE(item->allocs == whole);
    }
    REQUIRE(whole == scene.stream(false).next(*view, "").value().allocs);
  }
}
