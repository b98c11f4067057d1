// SPDX-License-Identifier: MPL-2.0
// How versions of system jobs come to the nodes. `o`: an older version; `s`: the newest, of which nothing is
// known yet; `n`: the newest, healthy.
#include <catch2/catch.hpp>

#include "core/base/limits/lost_machines.h"
#include "core/leader/deployments.h"
#include "core/sched/reconcile/reconcile.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::NodeBuilder;
using test::SmallCluster;

namespace {

constexpr const char* kWatcher = trigger::kDeploymentWatcher;

struct Nodes : SmallCluster {
  explicit Nodes(std::uint64_t nodes) { add_nodes(nodes); }

  // The next version of the job, in which each of its allocations wants so much cpu.
  JobPtr version(int cpu, std::int64_t max_parallel = 2, std::int64_t canary = 0) {
    return add(JobBuilder("logs").type("system").group("ship").task("server", cpu).with([&](Job& j) {
      j.groups[0].update = UpdateStrategy{.stagger = 30s,
                                          .max_parallel = max_parallel,
                                          .health_check = "checks",
                                          .min_healthy_time = 10s,
                                          .healthy_deadline = 5min,
                                          .progress_deadline = 10min,
                                          .canary = canary};
    }));
  }
  // The first version runs, and its deployment is over.
  JobPtr begin(int cpu = 100) {
    const auto job = version(cpu);
    run(*job);
    go_on(*job);
    return job;
  }
  void go_on(const Job& job) {
    settle();
    heal();
    run(job, kWatcher);
  }
  std::string running(const Job& job) const {
    int older = 0, starting = 0, newest = 0;
    for (const auto& alloc : live(job))
      ++(!sched::is_current(*alloc, job) ? older : alloc->is_healthy() ? newest : starting);
    return std::to_string(older) + "o " + std::to_string(starting) + "s " + std::to_string(newest) + "n";
  }
  const DeployedGroup& group(const Job& job) const { return deployment(job)->groups.at("ship"); }
  AllocPtr newest(const Job& job) const {
    for (auto& alloc : live(job))
      if (sched::is_current(*alloc, job)) return alloc;
    return nullptr;
  }
};

}  // namespace

TEST_CASE("the first version of a system job goes to all nodes at once", "[sched][system][deployment]") {
  Nodes f(3);
  const auto job = f.version(100, 1, 50);
  const auto first = f.run(*job);
  CHECK(f.running(*job) == "0o 3s 0n");
  CHECK(first.eval.deployment_id == f.deployment(*job)->id);
  CHECK(f.group(*job).desired_total == 3);
  CHECK(f.group(*job).desired_canaries == 0);
  f.settle();
  f.set_health(f.newest(*job)->id, true);
  f.run(*job, kWatcher);
  CHECK(f.deployment(*job)->status == DeploymentStatus::running);
  f.go_on(*job);
  CHECK(f.deployment(*job)->status == DeploymentStatus::successful);
  CHECK(f.decide(*job, trigger::kNodeUpdate).plan.empty());
}

TEST_CASE("a system job changes on max_parallel nodes, and on the next ones when these are healthy",
          "[sched][system][deployment]") {
  Nodes f(5);
  f.begin();
  const auto job = f.version(200);
  f.run(*job);
  CHECK(f.running(*job) == "3o 2s 0n");
  CHECK(f.group(*job).desired_total == 5);
  f.settle();
  CHECK(f.decide(*job, kWatcher).plan.empty());
  f.set_health(f.newest(*job)->id, true);
  f.run(*job, kWatcher);
  CHECK(f.running(*job) == "2o 2s 1n");
  f.go_on(*job);
  CHECK(f.running(*job) == "0o 2s 3n");
  f.go_on(*job);
  CHECK(f.running(*job) == "0o 0s 5n");
  CHECK(f.deployment(*job)->status == DeploymentStatus::successful);
  CHECK(f.group(*job).healthy_allocs == 5);
}

TEST_CASE("a system job without an update block changes on one node after the other",
          "[sched][system][deployment]") {
  Nodes f(3);
  f.begin();
  const auto job = f.add(JobBuilder("logs").type("system").group("ship").task("server", 200));
  f.run(*job);
  CHECK(f.running(*job) == "2o 1s 0n");
}

TEST_CASE("max_parallel = 0 changes a system job on all nodes at once, without a deployment",
          "[sched][system][deployment]") {
  Nodes f(3);
  const auto before = f.deployment(*f.begin())->id;
  const auto job = f.version(200, 0);
  f.run(*job);
  CHECK(f.running(*job) == "0o 3s 0n");
  CHECK(f.deployment(*job)->id == before);
}

TEST_CASE("canaries of a system job replace what runs on a share of the nodes",
          "[sched][system][deployment]") {
  Nodes f(5);
  f.begin();
  const auto job = f.version(200, 4, 30);  // percent
  const auto first = f.run(*job);
  CHECK(f.running(*job) == "3o 2s 0n");
  CHECK(f.group(*job).desired_canaries == 2);
  CHECK(f.group(*job).placed_canaries.size() == 2);
  CHECK(f.deployment(*job)->status_description == "Deployment is running but requires manual promotion");
  f.go_on(*job);
  CHECK(f.running(*job) == "3o 0s 2n");
  SECTION("promoted, they stay, and the others follow") {
    f.promote(*f.deployment(*job));
    f.run(*job, kWatcher);
    CHECK(f.running(*job) == "0o 3s 2n");
    f.go_on(*job);
    CHECK(f.deployment(*job)->status == DeploymentStatus::successful);
  }
  SECTION("a canary that is lost with its node is replaced on another") {
    f.set_node(f.newest(*job)->node_id, NodeStatus::down);
    f.pass(limits::kRebootAwaited);  // until then, what is not replaced waits for its node
    f.run(*job, trigger::kNodeUpdate);
    CHECK(f.running(*job) == "2o 1s 1n");
  }
  SECTION("where one has failed, it is replaced by another, even if nothing is known of it any more") {
    const auto canary = f.newest(*job);
    SECTION("known") { f.set_client(canary->id, ClientStatus::failed); }
    SECTION("unknown") {
      f.state().apply({Change{.index = f.state().index(),
                              .fact = AllocRemoved{canary->id, canary->node_id, canary->job_key()}}});
    }
    f.run(*job, trigger::kNodeUpdate);
    CHECK(f.running(*job) == "3o 1s 1n");
    for (const auto& alloc : f.live(*job)) CHECK(alloc->is_canary() == sched::is_current(*alloc, *job));
  }
}

TEST_CASE("there are never more canaries than max_parallel", "[sched][system][deployment]") {
  Nodes f(5);
  f.begin();
  const auto job = f.version(200, 1, 100);
  f.run(*job);
  CHECK(f.running(*job) == "4o 1s 0n");
  CHECK(f.group(*job).desired_canaries == 1);
}

TEST_CASE("while a system job's deployment stands still, a node that comes back gets what it had",
          "[sched][system][deployment]") {
  Nodes f(3);
  f.begin();
  const auto job = f.version(200, 1, 10);
  f.run(*job);
  f.go_on(*job);
  REQUIRE(f.running(*job) == "2o 0s 1n");
  SECTION("awaiting promotion") {}
  SECTION("paused") { f.set_deployment(*job, DeploymentStatus::paused); }
  SECTION("failed") { f.set_deployment(*job, DeploymentStatus::failed); }
  NodeId gone;
  for (const auto& alloc : f.live(*job))
    if (!sched::is_current(*alloc, *job)) gone = alloc->node_id;
  f.set_node(gone, NodeStatus::down);
  f.pass(limits::kRebootAwaited);  // until then, what is not replaced waits for its node
  f.run(*job, trigger::kNodeUpdate);
  CHECK(f.running(*job) == "1o 0s 1n");
  f.set_node(gone, NodeStatus::ready);
  f.run(*job, trigger::kNodeUpdate);
  CHECK(f.running(*job) == "2o 0s 1n");
  CHECK(f.state().allocs_on(gone).size() == 2);
  // A node that never had the job takes the newest version.
  f.add_nodes(1, 4);
  f.run(*job, trigger::kNodeUpdate);
  CHECK(f.running(*job) == "2o 1s 1n");
}

TEST_CASE("a node without room for the new version holds neither the others nor the deployment back",
          "[sched][system][deployment]") {
  Nodes f(0);
  f.add(NodeBuilder(1).resources(150, 8192));
  f.add_nodes(2, 2);
  f.begin();
  const auto job = f.version(200, 1);
  const auto first = f.run(*job);
  CHECK(f.running(*job) == "2o 1s 0n");
  CHECK(f.group(*job).desired_total == 2);
  REQUIRE(first.follow_ups.size() == 1);
  CHECK(first.follow_ups[0].status == EvalStatus::blocked);
  f.go_on(*job);
  f.go_on(*job);
  CHECK(f.running(*job) == "1o 0s 2n");
  CHECK(f.deployment(*job)->status == DeploymentStatus::successful);
  SECTION("once there is room, it follows, and the deployment is over") {
    const auto before = f.deployment(*job)->id;
    f.add(NodeBuilder(1).resources(1000, 8192));
    f.run(first.follow_ups[0]);
    CHECK(f.running(*job) == "0o 1s 2n");
    CHECK(f.deployment(*job)->id == before);
  }
}

TEST_CASE("canaries that have no room on their nodes are not waited for", "[sched][system][deployment]") {
  Nodes f(0);
  for (std::uint64_t n = 1; n <= 3; ++n) f.add(NodeBuilder(n).resources(150, 8192));
  f.add_nodes(1, 4);
  f.begin();
  const auto job = f.version(200, 2, 50);
  f.run(*job);
  CHECK(f.running(*job) == "3o 1s 0n");
  CHECK(f.group(*job).desired_canaries == 1);
}

TEST_CASE("a system job that fits nowhere has no deployment yet", "[sched][system][deployment]") {
  Nodes f(2);
  const auto job = f.version(1'000'000);
  CHECK(f.run(*job).eval.deployment_id.empty());
  CHECK(f.deployment(*job) == nullptr);
}

TEST_CASE("a version of a system job that fails on its first node fails its deployment",
          "[sched][system][deployment]") {
  Nodes f(3);
  f.begin();
  const auto job = f.version(200, 1);
  f.run(*job);
  f.set_client(f.newest(*job)->id, ClientStatus::failed);
  CHECK(f.decide(*job, kWatcher).plan.empty());
  f.watch_deployments();
  CHECK(f.deployment(*job)->status == DeploymentStatus::failed);
  f.run(*job, kWatcher);
  CHECK(f.running(*job) == "2o 0s 0n");
  SECTION("the version before comes back when it is registered again") {
    const auto back = f.version(100, 1);
    f.run(*back);
    CHECK(f.running(*back) == "0o 3s 0n");
  }
}

TEST_CASE("a deployment goes on without a node that leaves", "[sched][system][deployment]") {
  Nodes f(3);
  f.begin();
  const auto job = f.version(200, 3);
  f.run(*job);
  f.settle();
  const auto last = f.newest(*job);
  for (const auto& alloc : f.live(*job))
    if (alloc->id != last->id) f.set_health(alloc->id, true);
  f.run(*job, kWatcher);
  CHECK(f.deployment(*job)->status == DeploymentStatus::running);
  f.set_node(last->node_id, NodeStatus::down);
  f.run(*job, trigger::kNodeUpdate);
  CHECK(f.deployment(*job)->status == DeploymentStatus::successful);
}

TEST_CASE("the deadline also holds for nodes that joined after the deployment began",
          "[leader][system][deployment]") {
  Nodes f(2);
  const auto job = f.version(100);
  f.run(*job);
  f.add_nodes(1, 3);
  f.run(*job, trigger::kNodeUpdate);
  f.settle();
  for (const auto& alloc : f.live(*job))
    if (alloc->node_id != NodeId{test::uuid(3)}) f.set_health(alloc->id, true);
  f.run(*job, kWatcher);
  CHECK(f.deployment(*job)->status == DeploymentStatus::running);
  f.pass(11min);
  f.watch_deployments();
  CHECK(f.deployment(*job)->status == DeploymentStatus::failed);
}

TEST_CASE("whatever happens, a system job is once on each node, and not more of it starts than it allows",
          "[sched][system][deployment][property]") {
  const auto seed = GENERATE(range(1, 31));
  CAPTURE(seed);
  Rng rng(static_cast<std::uint64_t>(seed));
  constexpr std::uint64_t kNodes = 6;
  Nodes f(kNodes);
  const auto max_parallel = rng.between(1, 3), canary = rng.chance(500) ? rng.between(1, 100) : 0;
  int cpu = 100;
  auto job = f.version(cpu, max_parallel, canary);
  const auto check = [&] {
    std::map<NodeId, int> there;
    std::int64_t replacing = 0;
    for (const auto& alloc : f.live(*job)) {
      if (++there[alloc->node_id] > 1) FAIL_CHECK("twice on a node");
      const auto before = f.state().alloc(*alloc->previous_allocation);
      const bool replaces = before && *before->desired_description == desired::kUpdating;
      if (replaces && sched::is_current(*alloc, *job) && !alloc->is_healthy()) ++replacing;
    }
    if (replacing > max_parallel) FAIL_CHECK("too many at a time");
  };
  const auto decide = [&](const char* trigger) {
    f.run(*job, trigger);
    check();
  };
  decide(trigger::kJobRegister);
  for (int step = 0; step < 60; ++step) {
    const NodeId node{test::uuid(1 + rng.below(kNodes))};
    const auto live = f.live(*job);
    switch (rng.below(6)) {
      case 0:
        job = f.version(cpu += 10, max_parallel, canary);
        decide(trigger::kJobRegister);
        break;
      case 1:
        f.set_node(node, f.state().node(node)->away() ? NodeStatus::ready : NodeStatus::down);
        decide(trigger::kNodeUpdate);
        break;
      case 2:
        if (!live.empty() && rng.chance(200))
          f.set_client(live[rng.below(live.size())]->id, ClientStatus::failed);
        break;
      case 3:
        f.settle();
        if (!live.empty()) f.set_health(live[rng.below(live.size())]->id, true);
        break;
      case 4:
        if (const auto d = f.deployment(*job); d && d->active() && rng.chance(500)) f.promote(*d);
        break;
      default:
        f.watch_deployments();
    }
    decide(kWatcher);
  }
  job = f.version(cpu + 10, max_parallel);
  for (std::uint64_t n = 1; n <= kNodes; ++n) f.set_node({test::uuid(n)}, NodeStatus::ready);
  decide(trigger::kJobRegister);
  for (std::uint64_t n = 0; n <= kNodes; ++n) f.go_on(*job);
  CHECK(f.running(*job) == "0o 0s 6n");
  CHECK(f.deployment(*job)->status == DeploymentStatus::successful);
}

TEST_CASE("a new node gets the canary when no node of the older version is left",
          "[sched][system][deployment]") {
  Nodes f(1);
  f.begin();
  const auto job = f.version(200, 1, 100);
  f.run(*job);
  f.set_node(f.newest(*job)->node_id, NodeStatus::down);
  f.add_nodes(1, 2);
  f.run(*job, trigger::kNodeUpdate);
  REQUIRE(f.running(*job) == "0o 1s 0n");
  CHECK(f.newest(*job)->is_canary());
}
