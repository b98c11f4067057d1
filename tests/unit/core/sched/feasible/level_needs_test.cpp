// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/model/settings/cluster_level.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::NodeBuilder;

TEST_CASE("a job is not placed on a client whose release would ignore a part of it", "[sched][level]") {
  test::SmallCluster world;
  world.add(NodeBuilder(1).attribute(kLevelAttribute, "1"));
  auto job = JobBuilder("web").type("batch").group("api", 1).task("server");
  const auto refusals = [&] {
    const auto failed = world.run(*world.add(job)).eval.failed_groups;
    std::string out;
    for (const auto& [group, metrics] : failed)
      for (const auto& [reason, nodes] : metrics.constraint_filtered) out += reason;
    return out;
  };
  SECTION("a plain one is") { CHECK(refusals().empty()); }
  SECTION("templates") {
    job.with([](Job& spec) { spec.groups[0].tasks[0].templates.emplace_back(); });
    CHECK(refusals() == "client older than release 0.2 (needed for Templates)");
  }
  SECTION("a later client takes it") {
    world.add(NodeBuilder(2));
    job.with([](Job& spec) { spec.groups[0].tasks[0].templates.emplace_back(); });
    CHECK(refusals().empty());
  }
}
