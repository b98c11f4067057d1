// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rank/pools.h"

#include <catch2/catch.hpp>

#include "core/sched/rebalance.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;

namespace {

struct Pooled : test::SmallCluster {
  // Creates the pool "own" with these settings.
  explicit Pooled(const std::string& settings) {
    NodePool pool;
    pool.name = "own";
    pool.scheduler = {settings};
    state().apply({{Index{1}, RecordChanged{std::make_shared<const Record>(to_record(pool))}}});
  }
  void node(std::uint64_t n, const std::string& pool, std::int64_t size = 1000) {
    add(test::NodeBuilder(n).resources(size, size).with([&](Node& node) { node.node_pool = pool; }));
  }
  // The allocation of a new job, running and healthy.
  AllocPtr place(const std::string& id, const std::string& pool) {
    const auto job = add(JobBuilder(id).group("g", 1).task("t", 300, 300).with([&](Job& j) {
      j.node_pool = pool;
      j.groups[0].tasks[0].resources->memory_max_mb = 600;
    }));
    run(*job);
    settle();
    heal();
    run(*job, trigger::kDeploymentWatcher);
    return live(*job).at(0);
  }
};

}  // namespace

TEST_CASE("a pool's algorithm replaces the cluster's for the jobs of that pool", "[sched][pools]") {
  const bool pool_spreads = GENERATE(true, false);
  Pooled world(pool_spreads ? R"({"SchedulerAlgorithm":"spread"})" : R"({"SchedulerAlgorithm":"binpack"})");
  if (!pool_spreads) world.options.algorithm = sched::Algorithm::spread;
  world.node(1, "own", 4000);
  world.node(2, "own");
  world.node(3, "default", 4000);
  world.node(4, "default");
  CHECK(world.place("a", "own")->node_id.text == test::uuid(pool_spreads ? 1 : 2));
  CHECK(world.place("b", "default")->node_id.text == test::uuid(pool_spreads ? 4 : 3));
}

TEST_CASE("a pool allows or forbids memory oversubscription, or leaves it to the cluster", "[sched][pools]") {
  const std::string own = GENERATE("true", "false", "null");
  const bool in_cluster = GENERATE(true, false);
  Pooled world("{\"MemoryOversubscriptionEnabled\":" + own + "}");
  world.options.memory_max = in_cluster;
  world.node(1, "own");
  const auto alloc = world.place("a", "own");
  const bool allowed = own == "null" ? in_cluster : own == "true";
  for (const auto& [task, resources] : *alloc->task_resources)
    CHECK(resources.memory_max_mb == (allowed ? 600 : 0));
  CHECK(alloc->task_resources->size() == 1);
}

TEST_CASE("load is evened out in the pools that spread it", "[sched][pools][rebalance]") {
  const bool pool_spreads = GENERATE(true, false);
  Pooled world(pool_spreads ? R"({"SchedulerAlgorithm":"spread"})" : R"({"SchedulerAlgorithm":"binpack"})");
  if (!pool_spreads) world.options.algorithm = sched::Algorithm::spread;
  world.node(1, "own");
  for (const auto* id : {"a", "b", "c"}) world.place(id, "own");
  world.node(2, "own");
  Rng rng(1);
  CHECK(sched::rebalance(world.state(), 10, world.options, rng).size() == (pool_spreads ? 1 : 0));
}

TEST_CASE("a namespace's patterns allow or deny pools, except its default one", "[sched][pools]") {
  const auto usable = [](const std::string& settings) {
    Namespace ns;
    ns.node_pools = {settings};
    ns.node_pools = to_raw(pools_of(ns).value());
    std::string out;
    for (const std::string pool : {"default", "all", "gpu-a", "gpu-b", "web"})
      if (sched::may_use_pool(pools_of(ns).value(), pool)) out += pool + " ";
    return out;
  };
  CHECK(usable("") == "default all gpu-a gpu-b web ");
  CHECK(usable(R"({"Default":"","Allowed":null,"Denied":null})") == "default all gpu-a gpu-b web ");
  CHECK(usable(R"({"Default":"web","Allowed":[]})") == "web ");
  CHECK(usable(R"({"Allowed":["gpu-*"]})") == "default gpu-a gpu-b ");
  CHECK(usable(R"({"Default":"gpu-a","Denied":["gpu-*"]})") == "default gpu-a web ");
}

TEST_CASE("settings about pools that make no sense are refused", "[sched][pools]") {
  const auto of_pool = [](const char* settings) {
    NodePool pool;
    pool.name = "own";
    pool.scheduler = {settings};
    return validate(pool).ok() ? "" : validate(pool).error().detail;
  };
  const auto of_namespace = [](const char* settings) {
    Namespace ns;
    ns.name = "shop";
    ns.node_pools = {settings};
    return validate(ns).ok() ? "" : validate(ns).error().detail;
  };
  CHECK(of_pool(R"({"SchedulerAlgorithm":"","MemoryOversubscriptionEnabled":null})").empty());
  CHECK_THAT(of_pool(R"({"SchedulerAlgorithm":"tetris"})"), Catch::Contains("invalid scheduler algorithm"));
  CHECK_THAT(of_pool("[1]"), Catch::Contains("an object"));
  CHECK_THAT(of_namespace(R"({"Allowed":[],"Denied":["a"]})"), Catch::Contains("only one of"));
  CHECK_THAT(of_namespace(R"({"Denied":["default"]})"), Catch::Contains("cannot be denied"));
  CHECK_THAT(of_namespace(R"({"Deny":["a"]})"),
             Catch::Contains("the allowed fields are: Default, Allowed, Denied"));
}
