// SPDX-License-Identifier: MPL-2.0
#include "core/leader/plan_check.h"

#include <catch2/catch.hpp>

#include "tests/support/builders.h"
#include "tests/support/csi_scene.h"
#include "tests/support/host_volume_scene.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::leader;
using namespace core::model;
using test::AllocBuilder;
using test::EvalBuilder;
using test::JobBuilder;
using test::MemoryState;
using test::NodeBuilder;
using test::plan_of;

namespace {

// Half a node: two fit, three do not.
JobPtr half_job(std::string id = "half") { return JobBuilder(std::move(id)).task("t", 2000, 100).share(); }
AllocPtr of(const JobPtr& job, const NodePtr& node, std::uint64_t n) {
  return AllocBuilder(job, node, n).id(test::uuid(n)).share();
}
// A new allocation with the name of of(job, node, n).
AllocPtr after(const JobPtr& job, const NodePtr& node, std::uint64_t n) {
  return AllocBuilder(job, node, n).id(test::uuid(100 + n)).share();
}
Plan plan(const JobPtr& job, std::vector<AllocPtr> place, std::vector<AllocPtr> stop = {}) {
  return plan_of(EvalBuilder(1, *job).build(), *job, place, stop);
}

}  // namespace

TEST_CASE("a plan that fits is accepted whole", "[leader][plan]") {
  const auto job = half_job();
  const auto node = NodeBuilder(1).share();
  PlanCheck check;
  const auto verdict =
      check.check(plan(job, {of(job, node, 1), of(job, node, 2)}), MemoryState().put(node).put(job));
  CHECK(verdict.whole);
  CHECK(verdict.refused.empty());
  CHECK(verdict.accepted.placements.size() == 2);
  CHECK(check.in_flight() == 1);
}

TEST_CASE("what does not fit on a node is cut off, and why is said", "[leader][plan]") {
  const auto job = half_job();
  const auto full = NodeBuilder(1).share(), free = NodeBuilder(2).share();
  MemoryState state;
  state.put(full).put(free).put(job).put(of(job, full, 1));
  PlanCheck check;
  const auto verdict = check.check(plan(job, {of(job, full, 2), of(job, full, 3), of(job, free, 4)}), state);
  CHECK(!verdict.whole);
  REQUIRE(verdict.refused.size() == 1);
  CHECK(verdict.refused[0].first == full->id);
  CHECK(verdict.refused[0].second == "cpu exhausted");
  REQUIRE(verdict.accepted.placements.size() == 1);
  CHECK(verdict.accepted.placements[0].node_id == free->id);
}

TEST_CASE("a node that takes no work is refused with its reason", "[leader][plan]") {
  const auto job = half_job();
  const auto [node, why] = GENERATE(table<NodePtr, std::string>({
      {NodeBuilder(1).status(NodeStatus::down).share(), "node is not ready for placements"},
      {NodeBuilder(1).ineligible().share(), "node is not eligible"},
      {NodeBuilder(1).draining().share(), "node is not eligible"},
      {nullptr, "node does not exist"},
  }));
  MemoryState state;
  state.put(job);
  if (node) state.put(node);
  const auto verdict = PlanCheck().check(plan(job, {of(job, NodeBuilder(1).share(), 1)}), state);
  REQUIRE(verdict.refused.size() == 1);
  CHECK(verdict.refused[0].second == why);
  CHECK(verdict.accepted.empty());
}

TEST_CASE("an update in place may go to a node that takes no new work", "[leader][plan]") {
  const auto job = half_job();
  const auto node = NodeBuilder(1).ineligible().share();
  MemoryState state;
  state.put(node).put(job).put(of(job, node, 1));
  CHECK(PlanCheck().check(plan(job, {of(job, node, 1)}), state).whole);
}

TEST_CASE("what a plan stops makes room for its replacement only", "[leader][plan]") {
  const auto job = half_job();
  const auto node = NodeBuilder(1).share();
  MemoryState state;
  state.put(node).put(job).put(of(job, node, 1)).put(of(job, node, 2));
  CHECK(!PlanCheck().check(plan(job, {of(job, node, 3)}), state).whole);
  CHECK(!PlanCheck().check(plan(job, {of(job, node, 3)}, {of(job, node, 1)}), state).whole);
  CHECK(PlanCheck().check(plan(job, {after(job, node, 1)}, {of(job, node, 1)}), state).whole);
}

TEST_CASE("an allocation is not given up once its node is back", "[leader][plan]") {
  const auto job = half_job();
  const auto status = GENERATE(NodeStatus::down, NodeStatus::ready);
  const auto node = NodeBuilder(1).status(status).share(), other = NodeBuilder(2).share();
  MemoryState state;
  state.put(node).put(other).put(job).put(of(job, node, 1));
  auto wanted = plan(job, {after(job, other, 1)}, {of(job, node, 1)});
  wanted.stops[0].client_status = ClientStatus::lost;
  wanted.placements[0].previous_allocation = of(job, node, 1)->id;
  const auto verdict = PlanCheck().check(wanted, state);
  CHECK(verdict.whole == (status == NodeStatus::down));
  CHECK(verdict.accepted.empty() == (status == NodeStatus::ready));
}

TEST_CASE("a note on an allocation does not take back its stop", "[leader][plan]") {
  const auto job = half_job();
  const auto node = NodeBuilder(1).share();
  MemoryState state;
  state.put(node).put(job).put(of(job, node, 1));
  const auto stopping = plan(job, {}, {of(job, node, 1)});
  auto noting = stopping;
  noting.stops[0].desired_status = DesiredStatus::run;
  PlanCheck check;
  CHECK(check.check(noting, state).accepted.stops.size() == 1);
  check.check(stopping, state);
  CHECK(check.check(noting, state).accepted.stops.empty());
}

TEST_CASE("a stop that only makes room goes with its replacement or not at all", "[leader][plan]") {
  const auto job = half_job();
  const auto node = NodeBuilder(1).share(), down = NodeBuilder(2).status(NodeStatus::down).share();
  MemoryState state;
  state.put(node).put(down).put(job).put(of(job, node, 1)).put(of(job, node, 2));
  auto wanted = plan(job, {of(job, down, 3)}, {of(job, node, 1), of(job, node, 2)});
  wanted.placements[0].previous_allocation = of(job, node, 1)->id;
  SECTION("the replaced one keeps running") {
    const auto verdict = PlanCheck().check(wanted, state);
    REQUIRE(verdict.accepted.stops.size() == 1);
    CHECK(verdict.accepted.stops[0].id == of(job, node, 2)->id);
  }
  SECTION("but what is lost is lost") {
    state.put(NodeBuilder(1).status(NodeStatus::down).share());
    wanted.stops[0].client_status = ClientStatus::lost;
    CHECK(PlanCheck().check(wanted, state).accepted.stops.size() == 2);
  }
}

TEST_CASE("what keeps running because its replacement was refused leaves no room for others",
          "[leader][plan]") {
  const auto job = half_job();
  const auto node = NodeBuilder(1).share(), down = NodeBuilder(2).status(NodeStatus::down).share();
  MemoryState state;
  state.put(node).put(down).put(job).put(of(job, node, 1)).put(of(job, node, 2));
  auto wanted = plan(job, {of(job, down, 3), after(job, node, 1)}, {of(job, node, 1), of(job, node, 2)});
  wanted.placements[0].previous_allocation = of(job, node, 1)->id;
  wanted.placements[1].previous_allocation = {test::uuid(99)};  // collected meanwhile
  SECTION("one stop is kept back, one makes room") {
    wanted.placements[1].name = of(job, node, 2)->name;
    const auto verdict = PlanCheck().check(wanted, state);
    CHECK(verdict.accepted.placements.size() == 1);
    CHECK(verdict.accepted.stops.size() == 1);
  }
  SECTION("what counted on the stop that is kept back is refused too") {
    wanted.stops.pop_back();
    const auto verdict = PlanCheck().check(wanted, state);
    CHECK(verdict.accepted.empty());
    REQUIRE(verdict.refused.size() == 2);
    CHECK(verdict.refused[0] == std::pair{node->id, std::string("cpu exhausted")});
  }
}

TEST_CASE("an allocation that still runs is not replaced", "[leader][plan]") {
  const auto job = half_job();
  const auto node = NodeBuilder(1).share(), other = NodeBuilder(2).share();
  const auto old = of(job, node, 1);
  MemoryState state;
  state.put(node).put(other).put(job).put(old);
  auto next = *of(job, other, 2);
  next.previous_allocation = old->id;
  const auto replaced = plan(job, {std::make_shared<Allocation>(next)});
  PlanCheck check;
  const auto refused = check.check(replaced, state);
  REQUIRE(refused.refused.size() == 1);
  CHECK(refused.refused[0].second == "what it replaces still runs");
  CHECK(refused.accepted.empty());
  SECTION("unless the plan stops it") {
    CHECK(check.check(plan(job, {std::make_shared<Allocation>(next)}, {old}), state).whole);
  }
  SECTION("unless another plan does") {
    CHECK(check.check(plan(job, {}, {old}), state).whole);
    CHECK(check.check(replaced, state).whole);
  }
  SECTION("unless its node is away") {
    state.put(NodeBuilder(1).status(NodeStatus::disconnected).share());
    CHECK(check.check(replaced, state).whole);
  }
}

TEST_CASE("a name whose bearer still runs is not given to another", "[leader][plan]") {
  const auto job = half_job();
  const auto node = NodeBuilder(1).share(), other = NodeBuilder(2).share();
  const auto old = of(job, node, 1);
  MemoryState state;
  state.put(node).put(other).put(job).put(old);
  auto next = *of(job, other, 2);
  next.name = old->name;  // as if it had been preempted
  const auto placed = std::make_shared<Allocation>(next);
  CHECK(PlanCheck().check(plan(job, {placed}), state).refused.size() == 1);
  CHECK(PlanCheck().check(plan(job, {placed}, {old}), state).whole);
}

TEST_CASE("what a promoted canary has the name of is not replaced while that runs", "[leader][plan]") {
  const auto job = JobBuilder("web").with([](Job& j) { j.update.canary = 1; }).share();
  const auto node = NodeBuilder(1).share();
  const auto old = of(job, node, 1);
  const auto namesake = [&](std::uint64_t n, const AllocId& previous) {
    auto alloc = *of(job, node, n);
    alloc.name = old->name;
    alloc.job_version = old->job_version + 1;
    alloc.previous_allocation = previous;
    return std::make_shared<const Allocation>(alloc);
  };
  const auto promoted = namesake(2, {}),
             placed = namesake(3, old->id);  // as if `promoted` had been preempted
  MemoryState state;
  state.put(node).put(job).put(old).put(promoted);
  CHECK(PlanCheck().check(plan(job, {placed}, {old}), state).refused.size() == 1);
  CHECK(PlanCheck().check(plan(job, {placed}, {old, promoted}), state).whole);
}

TEST_CASE("no canary is added for one whose preemption was refused", "[leader][plan]") {
  const auto wanted = GENERATE(1, 2);
  const auto job = JobBuilder("web").with([&](Job& j) { j.update.canary = wanted; }).share();
  const auto node = NodeBuilder(1).share();
  auto canary = *of(job, node, 1);
  canary.health.canary = true;
  const auto first = std::make_shared<const Allocation>(canary);
  MemoryState state;
  state.put(node).put(job).put(first);
  const auto adding = [&](const std::vector<AllocPtr>& stopped) {
    auto made = plan(job, {of(job, node, 2)}, stopped);
    made.placements[0].canary = true;
    return PlanCheck().check(std::move(made), state).whole;
  };
  CHECK(adding({}) == (wanted == 2));
  CHECK(adding({first}));
}

TEST_CASE("a system job gets no more canaries than its deployment wants", "[leader][plan]") {
  const auto wanted = GENERATE(1, 2);
  const auto job = JobBuilder("logs")
                       .with([](Job& j) {
                         j.type = "system";
                         j.update.canary = 50;
                       })
                       .share();
  const auto node = NodeBuilder(1).share(), other = NodeBuilder(2).share();
  Deployment deployment;
  deployment.id = {test::uuid(7)};
  deployment.ns = job->ns;
  deployment.job_id = job->id;
  deployment.groups[job->groups[0].name].desired_canaries = wanted;
  auto canary = *of(job, node, 1);
  canary.health.canary = true;
  auto ended = *of(job, other, 2);
  ended.desired_status = DesiredStatus::evict;
  const auto adding_beside_canary_of = [&](const DeploymentId& its) {
    canary.deployment_id = its;
    MemoryState state;
    state.put(node).put(other).put(job).put(std::make_shared<const Deployment>(deployment));
    state.put(std::make_shared<const Allocation>(canary)).put(std::make_shared<const Allocation>(ended));
    auto made = plan(job, {of(job, other, 3)});
    made.groups[0].deployment = deployment.id;
    made.placements[0].canary = true;
    made.placements[0].previous_allocation = ended.id;
    return PlanCheck().check(std::move(made), state).whole;
  };
  CHECK(adding_beside_canary_of(deployment.id) == (wanted == 2));
  CHECK(adding_beside_canary_of({test::uuid(6)}));
}

TEST_CASE("all at once means all or nothing", "[leader][plan]") {
  const auto job = JobBuilder("half").task("t", 2000, 100).with([](Job& j) { j.all_at_once = true; }).share();
  const auto node = NodeBuilder(1).share(), gone = NodeBuilder(2).share();
  MemoryState state;
  state.put(node).put(job).put(of(job, node, 9));
  PlanCheck check;
  const auto verdict =
      check.check(plan(job, {of(job, node, 1), of(job, gone, 2)}, {of(job, node, 9)}), state);
  CHECK(verdict.accepted.empty());
  CHECK(verdict.ticket == 0);
  CHECK(check.in_flight() == 0);
}

TEST_CASE("plans in flight count as if they were applied", "[leader][plan]") {
  const auto job = half_job(), other = half_job("other");
  const auto node = NodeBuilder(1).share();
  MemoryState state;
  state.put(node).put(job).put(other).put(of(job, node, 1));
  PlanCheck check;
  const auto first = check.check(plan(job, {of(job, node, 2)}), state);
  REQUIRE(first.whole);
  CHECK(!check.check(plan(other, {of(other, node, 3)}), state).whole);

  SECTION("once settled without a trace their room is free again") {
    check.settle(first.ticket);
    CHECK(check.check(plan(other, {of(other, node, 3)}), state).whole);
  }
  SECTION("once applied they are not counted twice") {
    state.put(of(job, node, 2));
    check.settle(first.ticket);
    CHECK(check.in_flight() == 0);
    state.put(AllocBuilder(job, node, 1).id(test::uuid(1)).client(ClientStatus::complete).share());
    CHECK(check.check(plan(other, {of(other, node, 3)}), state).whole);
  }
  SECTION("what they stop makes room for its replacement") {
    CHECK(check.check(plan(job, {}, {of(job, node, 1)}), state).whole);
    CHECK(!check.check(plan(other, {of(other, node, 3)}), state).whole);
    CHECK(check.check(plan(job, {after(job, node, 1)}), state).whole);
  }
}

TEST_CASE("two plans of one evaluation in flight are settled one by one", "[leader][plan]") {
  const auto job = half_job();
  const auto node = NodeBuilder(1).share();
  MemoryState state;
  state.put(node).put(job);
  PlanCheck check;
  const auto first = check.check(plan(job, {of(job, node, 1)}), state);
  const auto second = check.check(plan(job, {of(job, node, 2)}), state);
  CHECK(check.in_flight() == 2);
  CHECK(check.is_in_flight(second.ticket));
  CHECK(check.plans_in_flight()[0]->placements[0].id == of(job, node, 1)->id);
  check.settle(second.ticket);  // refused before the first one was written
  CHECK(check.in_flight() == 1);
  CHECK(!check.is_in_flight(second.ticket));
  CHECK(!check.check(plan(job, {of(job, node, 3), of(job, node, 4)}), state).whole);
  check.settle(first.ticket);
  check.settle(first.ticket);
  CHECK(check.in_flight() == 0);
}

TEST_CASE("one host port is given once", "[leader][plan]") {
  const auto job = JobBuilder("web").static_port("http", 8080).task("t", 10, 10).share();
  const auto node = NodeBuilder(1).share();
  const auto alloc = [&](std::uint64_t n) {
    return AllocBuilder(job, node, n)
        .id(test::uuid(n))
        .with([](Allocation& a) {
          a.shared.change([](auto& shared) {
            shared.networks[0].ip = "192.168.0.100";
            shared.networks[0].device = "eth0";
          });
        })
        .share();
  };
  MemoryState state;
  state.put(node).put(job);
  PlanCheck check;
  CHECK(!check.check(plan(job, {alloc(1), alloc(2)}), state).whole);
  const auto first = check.check(plan(job, {alloc(1)}), state);
  REQUIRE(first.whole);
  const auto refused = check.check(plan(job, {alloc(2)}), state);
  REQUIRE(refused.refused.size() == 1);
  CHECK(refused.refused[0].second == "reserved port collision");
  state.put(alloc(1));
  check.settle(first.ticket);
  CHECK(!check.check(plan(job, {alloc(2)}), state).whole);
  auto replacing = plan(job, {alloc(2)}, {alloc(1)});
  CHECK(!check.check(replacing, state).whole);
  replacing.placements[0].name = alloc(1)->name;
  CHECK(check.check(replacing, state).whole);
}

TEST_CASE("the room of one preempted allocation is not given to two plans", "[leader][plan]") {
  const auto low = JobBuilder("low").priority(40).task("t", 2000, 100).share();
  const auto urgent = JobBuilder("urgent").priority(50).task("t", 2000, 100).share();
  const auto node = NodeBuilder(1).share();
  const auto victim = of(low, node, 1);
  auto stopping = *of(low, node, 2);
  stopping.desired_status = DesiredStatus::stop;
  MemoryState state;
  state.put(node).put(low).put(urgent).put(victim).put(std::make_shared<const Allocation>(stopping));
  const auto preempting = [&](std::uint64_t n) {
    auto made = plan(urgent, {of(urgent, node, n)});
    made.placements[0].preempted = {victim->id};
    return made;
  };
  PlanCheck check;
  CHECK(check.check(preempting(3), state).whole);
  const auto second = check.check(preempting(4), state);
  REQUIRE(second.refused.size() == 1);
  CHECK(second.refused[0].second == "cpu is held by a stopping allocation");
}

TEST_CASE("a plan may preempt less important allocations, unless they changed meanwhile", "[leader][plan]") {
  const auto low = JobBuilder("low").priority(40).task("t", 4000, 100).share();
  const auto urgent = JobBuilder("urgent").priority(50).task("t", 2000, 100).share();
  const auto node = NodeBuilder(1).share();
  const auto victim = of(low, node, 1);
  MemoryState state;
  state.put(node).put(low).put(urgent).put(victim);
  auto wanted = plan(urgent, {of(urgent, node, 2)});
  CHECK(!PlanCheck().check(wanted, state).whole);
  wanted.placements[0].preempted = {victim->id};
  PlanCheck check;
  SECTION("accepted") {
    CHECK(check.check(wanted, state).whole);
    INFO("another plan cannot have the same room");
    auto second = plan(urgent, {of(urgent, node, 3), of(urgent, node, 4)});
    second.placements[0].preempted = {victim->id};
    CHECK(!check.check(second, state).whole);
  }
  SECTION("it is still to be placed") {
    MemoryState before;
    before.put(node).put(low).put(urgent);
    const auto first = check.check(plan(low, {victim}), before);
    CHECK(!check.check(wanted, before).whole);
    CHECK(check.newest() == first.ticket);
    check.settle(first.ticket);
    CHECK(check.check(wanted, state).whole);
  }
  SECTION("it has ended") {
    state.put(AllocBuilder(low, node, 1).id(test::uuid(1)).client(ClientStatus::complete).share());
    const auto verdict = check.check(wanted, state);
    REQUIRE(verdict.refused.size() == 1);
    CHECK(verdict.refused[0].second == "allocation " + victim->id.text + " cannot be preempted any more");
    CHECK(verdict.accepted.empty());
  }
  SECTION("it has become more important") {
    const auto raised = JobBuilder("low").priority(45).task("t", 4000, 100).share();
    state.put(AllocBuilder(raised, node, 1).id(test::uuid(1)).share());
    CHECK(!check.check(wanted, state).whole);
  }
}

TEST_CASE("a host volume that is gone, or has its only writer, is seen by the leader", "[leader][plan]") {
  const std::string mode(kOneWriter);
  const auto made = test::on(NodeId{test::uuid(1)}, test::made_volume(1, "data", mode));
  const auto node = NodeBuilder(1).with(test::having(made)).share();
  const auto writer = [&](const char* id) {
    return JobBuilder(id).task("t").with(test::asking_for(test::host_volume_command("data", mode))).share();
  };
  const auto first = writer("first"), second = writer("second");
  MemoryState state;
  state.put(first).put(second);
  PlanCheck check;
  SECTION("gone") {
    state.put(NodeBuilder(1).share());
    const auto verdict = check.check(plan(first, {of(first, node, 1)}), state);
    REQUIRE(verdict.refused.size() == 1);
    CHECK(verdict.refused[0].second == "host volume data is gone");
  }
  SECTION("taken by a plan on its way") {
    state.put(node).apply(
        {{.index = Index{9}, .fact = RecordChanged{std::make_shared<const Record>(to_record(made))}}});
    CHECK(check.check(plan(first, {of(first, node, 1)}), state).whole);
    const auto verdict = check.check(plan(second, {of(second, node, 2)}), state);
    REQUIRE(verdict.refused.size() == 1);
    CHECK(verdict.refused[0].second == "host volume data has a writer already");
  }
}

TEST_CASE("a deployment is not successful while it has an allocation that is not healthy",
          "[leader][plan][deployment]") {
  const auto job = half_job();
  const auto node = NodeBuilder(1).share();
  const DeploymentId deployment{test::uuid(0xd1)};
  auto alloc = *of(job, node, 1);
  alloc.deployment_id = deployment;
  std::vector<AllocPtr> stopped;
  bool successful = true;
  SECTION("without a verdict") { successful = false; }
  SECTION("healthy") { alloc.health.healthy = true; }
  MemoryState state;
  SECTION("away with its node") {
    alloc.client_status = ClientStatus::unknown;
    successful = false;
  }
  SECTION("away with its node, and replaced") {
    alloc.client_status = ClientStatus::unknown;
    auto replacement = *of(job, node, 2);
    replacement.name = alloc.name;
    replacement.health.healthy = true;
    state.put(std::make_shared<const Allocation>(replacement));
  }
  SECTION("stopped by the plan") { stopped = {of(job, node, 1)}; }
  auto wanted = plan(job, {}, stopped);
  wanted.deployment_changes.push_back(
      {.id = deployment, .status = DeploymentStatus::successful, .description = ""});
  state.put(node).put(job).put(std::make_shared<const Allocation>(alloc));
  CHECK(PlanCheck().check(wanted, state).accepted.deployment_changes.empty() == !successful);
}
