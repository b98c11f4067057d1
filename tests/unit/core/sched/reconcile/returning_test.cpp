// SPDX-License-Identifier: MPL-2.0
// Nodes that are not heard of for a while, and jobs that wait for them.
#include "core/sched/reconcile/returning.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>

#include "core/model/settings/cluster_level.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using namespace test;

namespace {

JobBuilder service(const Disconnect& disconnect, std::int64_t count = 1) {
  return JobBuilder("web").group("api", count).task("server").with([&](Job& job) {
    job.groups[0].disconnect = disconnect;
  });
}

// One instance runs, and its node is not heard of any more.
struct Gone {
  explicit Gone(const Disconnect& disconnect) {
    world.add_nodes(2);
    job = world.add(service(disconnect));
    world.run(*job);
    world.settle();
    world.heal();
    world.run(*job, trigger::kDeploymentWatcher);
    original = world.live(*job).at(0)->id;
    world.set_node(node(), NodeStatus::disconnected);
    missed = world.run(*job, trigger::kNodeUpdate);
  }
  NodeId node() const { return world.state().alloc(original)->node_id; }
  const Allocation& first() const { return *world.state().alloc(original); }
  // The one in its place; null if there is none.
  AllocPtr other() const {
    for (const auto& alloc : world.live(*job))
      if (alloc->id != original) return alloc;
    return nullptr;
  }
  void come_back() {
    world.set_node(node(), NodeStatus::ready);
    world.set_client(original, ClientStatus::running);
  }

  mutable SmallCluster world;
  JobPtr job;
  AllocId original;
  sched::Decision missed;
};

Disconnect keeping(const std::string& reconcile) {
  return {.lost_after = 1h, .stop_on_client_after = {}, .replace = {}, .reconcile = reconcile};
}

}  // namespace

TEST_CASE("what runs on a node that is not heard of is unknown, and replaced meanwhile",
          "[sched][disconnect]") {
  Gone gone(keeping(""));
  CHECK(gone.first().client_status == ClientStatus::unknown);
  CHECK(gone.first().desired_status == DesiredStatus::run);
  REQUIRE(gone.other());
  CHECK(gone.other()->name == gone.first().name);
  CHECK(gone.other()->node_id != gone.node());
  REQUIRE(gone.missed.follow_ups.size() == 1);
  CHECK(gone.missed.follow_ups[0].triggered_by == trigger::kDisconnectTimeout);
  CHECK(gone.missed.follow_ups[0].wait_until.at - gone.world.now() == 1h);
  // Other evaluations change nothing about it.
  gone.world.settle();
  const auto again = gone.world.run(*gone.job, trigger::kNodeUpdate);
  CHECK(again.plan.empty());
  CHECK(again.follow_ups.empty());
}

TEST_CASE("when the time is over it is lost, and nothing comes in its place twice", "[sched][disconnect]") {
  Gone gone(keeping(""));
  gone.world.settle();
  gone.world.pass(1h);
  gone.world.run(gone.missed.follow_ups.at(0));
  CHECK(gone.first().client_status == ClientStatus::lost);
  CHECK(gone.world.live(*gone.job).size() == 1);
}

TEST_CASE("without a replacement its place stays free until it is lost", "[sched][disconnect]") {
  Gone gone({.lost_after = 1h, .stop_on_client_after = {}, .replace = false, .reconcile = ""});
  CHECK(gone.first().client_status == ClientStatus::unknown);
  CHECK_FALSE(gone.other());
  SECTION("and it is back before") {
    gone.come_back();
    CHECK(gone.world.run(*gone.job, trigger::kReconnect).plan.empty());
    CHECK(gone.world.live(*gone.job).size() == 1);
  }
  SECTION("or it is not") {
    gone.world.pass(1h);
    gone.world.run(gone.missed.follow_ups.at(0));
    CHECK(gone.first().client_status == ClientStatus::lost);
    CHECK(gone.other());
  }
}

TEST_CASE("the job says which one stays when the node is back", "[sched][disconnect]") {
  struct Case {
    const char* reconcile;
    bool original_stays;
  };
  const auto wanted = GENERATE(Case{"keep_original", true}, Case{"keep_replacement", false},
                               Case{"longest_running", true}, Case{"best_score", false});
  CAPTURE(wanted.reconcile);
  Gone gone(keeping(wanted.reconcile));
  const auto second = gone.other()->id;
  gone.world.pass(10min);
  gone.world.settle();
  const auto score = [&](const AllocId& id, double value) {
    gone.world.change(id, [&](Allocation& alloc) {
      AllocMetric metrics;
      metrics.score_meta.push_back({.node = alloc.node_id, .scores = {}, .norm_score = value});
      alloc.metrics = metrics;
      auto states = alloc.task_states.unpack();
      states["server"].started_at = {id == gone.original ? WallTime{1} : gone.world.now()};
      alloc.task_states = states;
    });
  };
  score(gone.original, 0.3);
  score(second, 0.7);
  gone.come_back();
  const auto decision = gone.world.run(*gone.job, trigger::kReconnect);
  const auto live = gone.world.live(*gone.job);
  REQUIRE(live.size() == 1);
  CHECK((live[0]->id == gone.original) == wanted.original_stays);
  CHECK(decision.plan.placements.empty());
  const auto& stopped = *gone.world.state().alloc(wanted.original_stays ? second : gone.original);
  CHECK(*stopped.desired_description == desired::kReconnected);
  // It is settled: a later failure is rescheduled as any other.
  CHECK(gone.world.run(*gone.job, trigger::kNodeUpdate).plan.empty());
  CHECK(live[0]->next_allocation->empty());
}

TEST_CASE("an instance of an older version is never kept", "[sched][disconnect]") {
  Gone gone(keeping("keep_original"));
  gone.world.settle();
  const auto next = gone.world.add(
      service(keeping("keep_original")).with([](Job& j) { j.groups[0].tasks[0].env["A"] = "b"; }));
  gone.world.run(*next);
  gone.world.settle();
  gone.come_back();
  gone.world.run(*next, trigger::kReconnect);
  const auto live = gone.world.live(*next);
  REQUIRE(live.size() == 1);
  CHECK(live[0]->job_version == 1);
  CHECK(gone.first().desired_status == DesiredStatus::stop);
}

TEST_CASE("what failed while it was away is over", "[sched][disconnect]") {
  Gone gone(keeping("keep_original"));
  gone.world.settle();
  gone.world.set_node(gone.node(), NodeStatus::ready);
  gone.world.set_client(gone.original, ClientStatus::failed);
  CHECK(gone.world.run(*gone.job, trigger::kReconnect).plan.placements.empty());
  CHECK(gone.world.live(*gone.job).size() == 1);
  CHECK(gone.other());
}

TEST_CASE("what had not started is lost with its node", "[sched][disconnect]") {
  SmallCluster world;
  world.add_nodes(2);
  const auto job = world.add(service(keeping("")));
  world.run(*job);
  const auto first = world.live(*job).at(0);
  world.set_node(first->node_id, NodeStatus::disconnected);
  world.run(*job, trigger::kNodeUpdate);
  CHECK(world.state().alloc(first->id)->client_status == ClientStatus::lost);
}

TEST_CASE("a stopped job does not wait for disconnected nodes", "[sched][disconnect]") {
  Gone gone(keeping(""));
  const auto stopped = gone.world.add(service(keeping("")).stopped());
  gone.world.run(*stopped, trigger::kJobDeregister);
  CHECK(gone.world.live(*stopped).empty());
}

TEST_CASE("a system job's instance waits on its node", "[sched][disconnect][system]") {
  SmallCluster world;
  world.add_nodes(2);
  const auto job = world.add(JobBuilder("logs").type("system").group("g", 1).task("server").with(
      [](Job& j) { j.groups[0].max_client_disconnect = 1h; }));
  world.run(*job);
  world.settle();
  const auto first = world.live(*job).at(0);
  world.set_node(first->node_id, NodeStatus::disconnected);
  const auto decision = world.run(*job, trigger::kNodeUpdate);
  CHECK(decision.plan.placements.empty());
  CHECK(world.state().alloc(first->id)->client_status == ClientStatus::unknown);
  world.pass(1h);
  world.run(decision.follow_ups.at(0));
  CHECK(world.state().alloc(first->id)->client_status == ClientStatus::lost);
}

TEST_CASE("an allocation keeps its place while its node is back and has not reported it yet",
          "[sched][disconnect]") {
  Gone gone({.lost_after = 1h, .stop_on_client_after = {}, .replace = false, .reconcile = ""});
  gone.world.set_node(gone.node(), NodeStatus::ready);
  CHECK(gone.world.run(*gone.job, trigger::kNodeUpdate).plan.empty());
  CHECK(gone.first().client_status == ClientStatus::unknown);
  CHECK_FALSE(gone.other());
}

TEST_CASE("the evaluation for the end of lost_after is canceled when nothing waits for it",
          "[sched][returning]") {
  Gone gone(keeping("keep_original"));
  const auto timeout = *gone.first().followup_eval;
  CHECK(gone.world.run(*gone.job, trigger::kNodeUpdate).canceled.empty());
  if (GENERATE(false, true))
    gone.come_back();
  else
    gone.job = gone.world.add(service(keeping("keep_original")).stopped());
  const auto canceled = gone.world.run(*gone.job, trigger::kReconnect).canceled;
  REQUIRE(canceled.size() == 1);
  CHECK(canceled[0].id == timeout);
  CHECK(canceled[0].status == EvalStatus::canceled);
}

TEST_CASE("a node that is down keeps for three minutes what no other node takes", "[sched][returning]") {
  SmallCluster world;
  world.state().apply({Change{.index = Index{1},
                              .fact = RecordChanged{std::make_shared<const Record>(level_record(kLevel6))}}});
  world.add_nodes(1);
  const auto job = world.add(JobBuilder("db").group("g", 1).task("t"));
  world.run(*job);
  world.settle();
  const auto first = world.live(*job).at(0);
  const auto status = [&] { return world.state().alloc(first->id)->client_status; };
  world.set_node(first->node_id, NodeStatus::down);
  world.run(*job, trigger::kNodeUpdate);
  REQUIRE(status() == ClientStatus::unknown);
  SECTION("it returns") {
    world.set_node(first->node_id, NodeStatus::ready);
    world.set_client(first->id, ClientStatus::running);
    world.run(*job, trigger::kNodeUpdate);
    CHECK(world.allocs(*job).size() == 1);
    CHECK_FALSE(world.state().alloc(first->id)->terminal());
  }
  SECTION("another node joins") {
    world.add_nodes(1, 2);
    world.run(*job, trigger::kNodeUpdate);
    CHECK(status() == ClientStatus::lost);
    CHECK(world.live(*job).at(0)->previous_allocation == first->id);
  }
  SECTION("the time passes") {
    world.pass(3min);
    world.run(*job, trigger::kNodeUpdate);
    CHECK(status() == ClientStatus::lost);
  }
}

TEST_CASE("a node that is down keeps a system job, unless a deployment awaits its health",
          "[sched][returning]") {
  SmallCluster world;
  world.state().apply({Change{.index = Index{1},
                              .fact = RecordChanged{std::make_shared<const Record>(level_record(kLevel6))}}});
  world.add_nodes(1);
  const auto job = world.add(JobBuilder("logs").type("system").group("g", 1).task("t").with(
      [](Job& it) { it.groups[0].update = UpdateStrategy{.max_parallel = 1}; }));
  world.run(*job);
  world.settle();
  const auto first = world.live(*job).at(0);
  REQUIRE_FALSE(first->deployment_id->empty());
  const bool is_healthy = GENERATE(true, false);
  if (is_healthy) world.heal();
  world.set_node(first->node_id, NodeStatus::down);
  world.run(*job, trigger::kNodeUpdate);
  REQUIRE(world.state().alloc(first->id)->client_status ==
          (is_healthy ? ClientStatus::unknown : ClientStatus::lost));
  if (!is_healthy) return;
  world.set_node(first->node_id, NodeStatus::ready);
  world.set_client(first->id, ClientStatus::running);
  world.run(*job, trigger::kNodeUpdate);
  CHECK(world.allocs(*job).size() == 1);
  CHECK_FALSE(world.state().alloc(first->id)->terminal());
}
