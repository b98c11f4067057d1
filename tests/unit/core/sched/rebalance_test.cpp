// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rebalance.h"

#include <catch2/catch.hpp>

#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::NodeBuilder;

namespace {

struct Scene : test::SmallCluster {
  void node(std::uint64_t n, const std::string& name, std::int64_t cpu = 1000) {
    add(NodeBuilder(n).resources(cpu, 8192).with([&](Node& node) { node.name = name; }));
  }
  // Placed on that node alone, and healthy.
  JobPtr runs_on(const std::string& node, JobBuilder job) {
    const auto free = job;
    run(*add(job.constraint("${node.unique.name}", "=", node)));
    settle();
    const auto added = add(free);
    run(*added);
    settle();
    heal();
    run(*added, trigger::kDeploymentWatcher);
    return added;
  }
  // "web.g[0] a -> b"
  std::vector<std::string> moves(std::size_t max = 10) {
    Rng rng(1);
    std::vector<std::string> out;
    for (const auto& move : sched::rebalance(state(), max, options, rng))
      out.push_back(move.alloc->name + " " + move.alloc->node_name + " -> " + move.to->name);
    return out;
  }
};

using Texts = std::vector<std::string>;
JobBuilder job(const std::string& id, int cpu, int count = 1) {
  return JobBuilder(id).group("g", count).task("t", cpu);
}

// Two nodes that are half full, and a job that wants 900. What runs on the first does not move.
struct Fragmented : Scene {
  explicit Fragmented(const JobBuilder& small = job("small", 400)) {
    node(1, "a");
    node(2, "b");
    runs_on("a", job("left", 500).type("batch"));
    moving = runs_on("b", small);
  }
  void block() { run(*add(job("big", 900))); }
  JobPtr moving;
};

}  // namespace

TEST_CASE("of several moves that make room the smallest is taken", "[sched][rebalance]") {
  Scene s;
  s.node(1, "a");
  s.node(2, "b");
  s.runs_on("a", job("large", 500));
  s.runs_on("b", job("small", 400));
  s.run(*s.add(job("big", 900)));
  CHECK(s.moves() == Texts{"small.g[0] b -> a"});
}

TEST_CASE("a move makes room for what is blocked", "[sched][rebalance]") {
  Fragmented f;
  CHECK(f.moves().empty());
  f.block();
  CHECK(f.moves() == Texts{"small.g[0] b -> a"});
  CHECK(f.moves(0).empty());
}

TEST_CASE("a proposed move does what it is for", "[sched][rebalance]") {
  Fragmented f;
  f.block();
  const auto moved = f.live(*f.moving).at(0);
  f.change(moved->id,
           [](Allocation& a) { a.desired_transition.migrate = a.desired_transition.elsewhere = true; });
  CHECK(f.moves().empty());  // it is under way
  f.run(*f.moving, trigger::kAllocStop);
  REQUIRE(f.live(*f.moving).size() == 1);
  CHECK(f.live(*f.moving)[0]->node_name == "a");
  const auto big = f.state().job({"default", {"big"}});
  f.settle();
  f.run(*big, trigger::kQueuedAllocs);
  CHECK(f.live(*big).size() == 1);
}

TEST_CASE("batch jobs, and groups that keep data on their nodes, do not move", "[sched][rebalance]") {
  const auto kept = GENERATE(
      as<JobBuilder>{}, job("small", 400).type("batch"),
      job("small", 400).with([](Job& j) { j.groups[0].ephemeral_disk = EphemeralDisk{.sticky = true}; }));
  Fragmented f(kept);
  f.block();
  CHECK(f.moves() == Texts{});
}

TEST_CASE("of a group only as many move as its migrate block allows", "[sched][rebalance]") {
  const auto max_parallel = GENERATE(1, 2);
  Fragmented f(job("small", 200, 2).with([&](Job& j) {
    j.groups[0].migrate = MigrateStrategy{.max_parallel = max_parallel};
  }));
  f.block();
  Rng rng(1);
  const auto moves = sched::rebalance(f.state(), 10, f.options, rng);
  CHECK(std::ranges::count(moves, false, &sched::Move::parts_replicas) == (max_parallel == 2 ? 2 : 0));
  CHECK(std::ssize(moves) == max_parallel);
}

TEST_CASE("a replacement that is not healthy yet counts as missing", "[sched][rebalance]") {
  Fragmented f;
  f.block();
  const auto id = f.state().allocs_of(key(*f.moving)).front()->id;
  f.change(id, [](Allocation& a) {
    a.previous_allocation = AllocId{"moved"};
    a.deployment_id = DeploymentId{};
    a.health = {};
  });
  CHECK(f.moves().empty());
  f.change(id, [](Allocation& a) { a.health.healthy = true; });
  CHECK(f.moves().size() == 1);
}

TEST_CASE("a job that is being deployed does not move", "[sched][rebalance]") {
  Fragmented f;
  f.block();
  f.set_deployment(*f.moving, DeploymentStatus::running);
  CHECK(f.moves().empty());
}

TEST_CASE("load is evened out only where it is to be spread", "[sched][rebalance]") {
  Scene s;
  s.node(1, "a");
  s.runs_on("a", job("one", 300));
  s.runs_on("a", job("two", 300));
  s.runs_on("a", job("three", 300));
  s.node(2, "b");
  CHECK(s.moves().empty());
  s.options.algorithm = sched::Algorithm::spread;
  const auto moves = s.moves();
  REQUIRE(moves.size() == 1);
  CHECK(moves[0].ends_with(" a -> b"));
}

TEST_CASE("room is made for the most important of the blocked jobs", "[sched][rebalance]") {
  Scene s;
  for (const auto& [n, name] : {std::pair(1U, "a"), std::pair(2U, "b")}) s.node(n, name);
  s.runs_on("a", job("left", 400));
  s.runs_on("b", job("right", 400));
  const bool wants_a = GENERATE(true, false);
  s.run(*s.add(job("for-a", 900).priority(wants_a ? 55 : 50).constraint("${node.unique.name}", "=", "a")));
  s.run(*s.add(job("for-b", 900).priority(wants_a ? 50 : 55).constraint("${node.unique.name}", "=", "b")));
  CHECK(s.moves() == Texts{wants_a ? "left.g[0] a -> b" : "right.g[0] b -> a"});
}

TEST_CASE("one of the replicas that are all on one node moves, if another has room", "[sched][rebalance]") {
  Scene scene;
  scene.node(1, "a");
  scene.runs_on("a", job("web", 100, 3));
  CHECK(scene.moves().empty());
  scene.node(2, "b");
  Rng rng(1);
  const auto moves = sched::part_replicas(scene.state(), 10, scene.options, rng);
  REQUIRE(moves.size() == 1);
  CHECK(moves[0].to->name == "b");
}
