// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include <set>

#include "core/base/limits/lost_machines.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::names;
using test::NodeBuilder;
using test::SmallCluster;

namespace {

JobBuilder system_job() {
  return JobBuilder("logs").type("system").group("ship", 1).task("server", 500, 100);
}
JobBuilder sysbatch_job() {
  return JobBuilder("clean").type("sysbatch").group("disk", 1).task("server", 500, 100);
}

std::vector<NodeId> nodes(const SmallCluster& world, const Job& job) {
  std::vector<NodeId> out;
  for (const auto& alloc : world.live(job)) out.push_back(alloc->node_id);
  std::sort(out.begin(), out.end());
  return out;
}
std::vector<NodeId> numbered(std::initializer_list<std::uint64_t> numbers) {
  std::vector<NodeId> out;
  for (const auto n : numbers) out.push_back({test::uuid(n)});
  return out;
}

}  // namespace

TEST_CASE("a system job runs once on every node, and on those that come later", "[sched][system]") {
  SmallCluster world;
  world.add_nodes(3);
  const auto job = world.add(system_job());
  const auto decision = world.run(*job);
  CHECK(decision.eval.status == EvalStatus::complete);
  CHECK(decision.follow_ups.empty());
  CHECK(nodes(world, *job) == numbered({1, 2, 3}));
  CHECK(names(world.live(*job)) == std::vector<std::string>{"ship[0]", "ship[0]", "ship[0]"});

  world.add_nodes(1, 4);
  world.run(*job, trigger::kNodeUpdate);
  CHECK(nodes(world, *job) == numbered({1, 2, 3, 4}));
  CHECK(world.decide(*job, trigger::kNodeUpdate).plan.empty());
}

TEST_CASE("a system job leaves out nodes that will not do, without a word", "[sched][system]") {
  SmallCluster world;
  world.add(NodeBuilder(1));
  world.add(NodeBuilder(2).datacenter("dc2"));
  world.add(NodeBuilder(3).ineligible());
  world.add(NodeBuilder(4).meta("rack", "r1"));
  const auto job = world.add(system_job().constraint("${meta.rack}", "!=", "r1"));
  const auto decision = world.run(*job);
  CHECK(nodes(world, *job) == numbered({1}));
  CHECK(decision.eval.failed_groups.empty());
  CHECK(decision.follow_ups.empty());
}

TEST_CASE("a system job that no node will do for says why, and waits", "[sched][system]") {
  SmallCluster world;
  world.add_nodes(2);
  const auto job = world.add(system_job().constraint("${meta.rack}", "=", "r1"));
  const auto decision = world.run(*job);
  CHECK(decision.eval.failed_groups.at("ship").constraint_filtered ==
        std::map<std::string, std::int64_t>{{"${meta.rack} = r1", 2}});
  REQUIRE(decision.follow_ups.size() == 1);
  CHECK(decision.follow_ups[0].status == EvalStatus::blocked);

  world.add(NodeBuilder(3).meta("rack", "r1"));
  const auto again = world.run(decision.follow_ups[0]);
  CHECK(again.eval.status == EvalStatus::complete);
  CHECK(nodes(world, *job) == numbered({3}));
}

TEST_CASE("nodes without room are counted, and waited for", "[sched][system]") {
  SmallCluster world;
  world.add(NodeBuilder(1));
  world.add(NodeBuilder(2).resources(400, 4000));
  world.add(NodeBuilder(3).resources(4000, 50));
  const auto job = world.add(system_job());
  const auto decision = world.run(*job);
  CHECK(nodes(world, *job) == numbered({1}));
  const auto& metrics = decision.eval.failed_groups.at("ship");
  CHECK(metrics.nodes_exhausted == 2);
  CHECK(metrics.dimension_exhausted == std::map<std::string, std::int64_t>{{"cpu", 1}, {"memory", 1}});
  CHECK(decision.eval.queued_allocations.at("ship") == 2);
  REQUIRE(decision.follow_ups.size() == 1);

  world.add(NodeBuilder(2));
  world.add(NodeBuilder(3));
  CHECK(world.run(decision.follow_ups[0]).eval.status == EvalStatus::complete);
  CHECK(nodes(world, *job) == numbered({1, 2, 3}));
}

TEST_CASE("what a system job had on a node that is gone is lost, and not placed elsewhere",
          "[sched][system]") {
  SmallCluster world;
  world.add_nodes(2);
  const auto job = world.add(system_job());
  world.run(*job);
  world.settle();
  world.set_node({test::uuid(1)}, NodeStatus::down);
  const auto decision = world.run(*job, trigger::kNodeUpdate);
  REQUIRE(decision.plan.stops.size() == 1);
  CHECK(decision.plan.stops[0].client_status == ClientStatus::lost);
  CHECK(decision.plan.placements.empty());
  CHECK(nodes(world, *job) == numbered({2}));

  world.set_node({test::uuid(1)}, NodeStatus::ready);
  world.run(*job, trigger::kNodeUpdate);
  CHECK(nodes(world, *job) == numbered({1, 2}));
}

TEST_CASE("a drained node loses its system allocation; one that is only stopped is replaced where it was",
          "[sched][system]") {
  SmallCluster world;
  world.add_nodes(2);
  const auto job = world.add(system_job());
  world.run(*job);
  world.settle();
  const auto alloc = world.state().allocs_on({test::uuid(1)}).at(0);
  world.mark_migrate(alloc->id);
  SECTION("drained") {
    world.add(NodeBuilder(1).draining());
    const auto decision = world.run(*job, trigger::kNodeDrain);
    CHECK(nodes(world, *job) == numbered({2}));
    CHECK(decision.plan.stops.at(0).description == desired::kTainted);
  }
  SECTION("stopped by hand") {
    const auto decision = world.run(*job, trigger::kAllocStop);
    CHECK(nodes(world, *job) == numbered({1, 2}));
    CHECK(decision.plan.placements.at(0).previous_allocation == alloc->id);
  }
}

TEST_CASE("an ineligible node keeps what it runs until the job changes", "[sched][system]") {
  SmallCluster world;
  world.add_nodes(2);
  world.run(*world.add(system_job()));
  world.settle();
  world.add(NodeBuilder(1).ineligible());
  auto job = world.add(system_job());
  CHECK(world.run(*job).plan.stops.empty());
  job = world.add(system_job().with([](Job& j) { j.groups[0].tasks[0].env["A"] = "b"; }));
  world.run(*job);
  CHECK(nodes(world, *job) == numbered({2}));
}

TEST_CASE(
    "a system allocation that failed for good is tried again when its job or its node is looked at again",
    "[sched][system]") {
  SmallCluster world;
  world.add_nodes(1);
  const auto job = world.add(system_job());
  world.run(*job);
  world.set_client(world.live(*job).at(0)->id, ClientStatus::failed);
  CHECK(world.decide(*job, trigger::kQueuedAllocs).plan.empty());
  CHECK(world.decide(*job, trigger::kPreemption).plan.empty());
  CHECK(world.decide(*job, trigger::kNodeUpdate).plan.placements.size() == 1);
  CHECK(world.decide(*job, trigger::kJobRegister).plan.placements.size() == 1);
}

TEST_CASE("a group that a system job no longer wants, or counts to zero, is stopped", "[sched][system]") {
  SmallCluster world;
  world.add_nodes(2);
  world.run(*world.add(system_job().group("more", 1).task("server", 100, 100)));
  const auto job = world.add(system_job().count(0));
  world.run(*job);
  CHECK(world.live(*job).empty());
}

TEST_CASE("a sysbatch job runs once on each node and version, however it ends", "[sched][system]") {
  SmallCluster world;
  world.add_nodes(2);
  const auto job = world.add(sysbatch_job());
  world.run(*job);
  CHECK(nodes(world, *job) == numbered({1, 2}));
  const auto live = world.live(*job);
  world.set_client(live[0]->id, ClientStatus::complete);
  world.set_client(live[1]->id, ClientStatus::failed);
  CHECK(world.decide(*job).plan.empty());

  world.add_nodes(1, 3);
  world.run(*job, trigger::kNodeUpdate);
  CHECK(nodes(world, *job) == numbered({3}));

  const auto changed = world.add(sysbatch_job().with([](Job& j) { j.groups[0].tasks[0].env["A"] = "b"; }));
  world.run(*changed);
  CHECK(nodes(world, *changed) == numbered({1, 2, 3}));
}

TEST_CASE("a sysbatch group may run several times on a node", "[sched][system]") {
  SmallCluster world;
  world.add_nodes(2);
  const auto job = world.add(sysbatch_job().count(2));
  world.run(*job);
  CHECK(names(world.live(*job)) == std::vector<std::string>{"disk[0]", "disk[0]", "disk[1]", "disk[1]"});
}

TEST_CASE("what a drain interrupted of a sysbatch job is run when the node is back", "[sched][system]") {
  SmallCluster world;
  world.add_nodes(1);
  const auto job = world.add(sysbatch_job());
  world.run(*job);
  world.mark_migrate(world.live(*job).at(0)->id);
  world.add(NodeBuilder(1).draining());
  world.run(*job, trigger::kNodeDrain);
  CHECK(world.live(*job).empty());
  world.settle();
  world.add(NodeBuilder(1));
  world.run(*job, trigger::kNodeUpdate);
  CHECK(nodes(world, *job) == numbered({1}));
}

TEST_CASE("what a system job had on a node that was purged is lost", "[sched][system]") {
  SmallCluster world;
  world.add_nodes(2);
  const auto job = world.add(system_job());
  world.run(*job);
  world.state().apply({{Index{90}, NodeRemoved{{test::uuid(1)}}}});
  const auto decision = world.run(*job, trigger::kNodeUpdate);
  REQUIRE(decision.plan.stops.size() == 1);
  CHECK(decision.plan.stops[0].client_status == ClientStatus::lost);
  CHECK(nodes(world, *job) == numbered({2}));
}

TEST_CASE("a system job leaves the nodes that its new version's constraints exclude", "[sched][system]") {
  SmallCluster world;
  world.add(NodeBuilder(1).meta("rack", "r1"));
  world.add(NodeBuilder(2).meta("rack", "r2"));
  world.run(*world.add(system_job()));
  const auto job = world.add(system_job().constraint("${meta.rack}", "=", "r2"));
  const auto decision = world.run(*job);
  REQUIRE(decision.plan.stops.size() == 1);
  CHECK(decision.plan.stops[0].description == desired::kNotNeeded);
  CHECK(decision.eval.failed_groups.empty());
  CHECK(nodes(world, *job) == numbered({2}));
}

TEST_CASE("a system job with distinct_property runs on one node of each value", "[sched][system]") {
  SmallCluster world;
  world.add(NodeBuilder(1).meta("rack", "r1"));
  world.add(NodeBuilder(2).meta("rack", "r1"));
  world.add(NodeBuilder(3).meta("rack", "r2"));
  world.add(NodeBuilder(4));
  const bool update = GENERATE(false, true);
  if (update) {
    world.run(*world.add(system_job()));
    world.settle();
  }
  const auto job = world.add(system_job().constraint("${meta.rack}", "distinct_property", ""));
  for (const auto* trigger :
       {trigger::kJobRegister, trigger::kDeploymentWatcher, trigger::kDeploymentWatcher}) {
    const auto decision = world.run(*job, trigger);
    CHECK(decision.eval.failed_groups.empty());
    CHECK(decision.eval.queued_allocations.at("ship") == 0);
    CHECK(decision.follow_ups.empty());
    world.settle();
    world.heal();
  }
  const NodeId first{test::uuid(update ? 2 : 1)};
  CHECK(nodes(world, *job) == std::vector<NodeId>{first, {test::uuid(3)}});
  CHECK(world.deployment(*job)->status == DeploymentStatus::successful);

  world.set_node(first, NodeStatus::down);
  world.pass(limits::kRebootAwaited);  // until then, what is not replaced waits for its node
  world.run(*job, trigger::kNodeUpdate);
  CHECK(nodes(world, *job) == numbered({update ? 1U : 2U, 3}));
}

TEST_CASE("a system job says so if no node has its distinct_property", "[sched][system]") {
  SmallCluster world;
  world.add_nodes(2);
  const auto decision =
      world.run(*world.add(system_job().constraint("${meta.rack}", "distinct_property", "")));
  CHECK(decision.eval.failed_groups.at("ship").constraint_filtered ==
        std::map<std::string, std::int64_t>{{"missing property \"${meta.rack}\"", 2}});
  CHECK(decision.eval.queued_allocations.at("ship") == 1);
  CHECK(decision.follow_ups.size() == 1);
}

TEST_CASE("a system job names the class of a node that has no room", "[sched][system]") {
  SmallCluster world;
  world.add(NodeBuilder(1).node_class("tiny").resources(400, 4000));
  CHECK(world.run(*world.add(system_job())).eval.failed_groups.at("ship").class_exhausted ==
        std::map<std::string, std::int64_t>{{"tiny", 1}});
}
