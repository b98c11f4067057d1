// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rank/preempt.h"

#include <catch2/catch.hpp>

#include <algorithm>

#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::NodeBuilder;
using test::SmallCluster;

namespace {

// One node of 4000 MHz, on which service jobs may preempt others.
struct Full : SmallCluster {
  explicit Full(std::uint64_t seed = 1) : SmallCluster(seed) {
    options.preemption.service = true;
    add_nodes(1);
  }
  JobPtr runs(const std::string& name, std::int64_t priority, std::int64_t cpu, std::int64_t count = 1) {
    auto builder = JobBuilder(name).priority(priority).group("g", count).task("t", cpu, 100);
    builder.with([](Job& job) { job.groups[0].migrate.emplace().max_parallel = 1; });
    const auto job = add(builder);
    run(*job);
    REQUIRE(live(*job).size() == static_cast<std::size_t>(count));
    settle();
    return job;
  }
  // The jobs of which the job would preempt allocations, one name for each.
  std::vector<std::string> victims(const JobBuilder& job) {
    std::vector<std::string> out;
    for (const auto& placement : decide(*add(job)).plan.placements)
      for (const auto& id : placement.preempted) out.push_back(state().alloc(id)->job_id.text);
    std::sort(out.begin(), out.end());
    return out;
  }
};
using Names = std::vector<std::string>;

JobBuilder urgent(std::int64_t cpu, std::int64_t priority = 70) {
  return JobBuilder("urgent").priority(priority).task("t", cpu, 100);
}

}  // namespace

TEST_CASE("only allocations whose priority is lower by ten are preempted", "[sched][preempt]") {
  Full world;
  world.runs("low", 50, 4000);
  CHECK(world.victims(urgent(1000, 59)).empty());
  CHECK(world.victims(urgent(1000, 60)) == Names{"low"});
}

TEST_CASE("nothing is preempted where there is room", "[sched][preempt]") {
  Full world;
  world.runs("low", 20, 4000);
  world.add_nodes(1, 2);
  const auto decision = world.decide(*world.add(urgent(1000)));
  REQUIRE(decision.plan.placements.size() == 1);
  CHECK(decision.plan.placements[0].preempted.empty());
  CHECK(decision.plan.placements[0].node_id == NodeId{test::uuid(2)});
}

TEST_CASE("the least important allocations are preempted first", "[sched][preempt]") {
  Full world;
  world.runs("p40", 40, 2000);
  world.runs("p30", 30, 2000);
  CHECK(world.victims(urgent(1000)) == Names{"p30"});
  CHECK(world.victims(urgent(3000)) == Names{"p30", "p40"});
}

TEST_CASE("of equally important allocations the one of the nearest size is preempted", "[sched][preempt]") {
  Full world;
  world.runs("small", 20, 500);
  world.runs("near", 20, 1100);
  world.runs("large", 20, 2400);
  CHECK(world.victims(urgent(1000)) == Names{"near"});
}

TEST_CASE("an allocation that turns out unnecessary is spared", "[sched][preempt]") {
  Full world;
  world.runs("p20", 20, 1000);
  world.runs("p30", 30, 3000);
  CHECK(world.victims(urgent(3000)) == Names{"p30"});
}

TEST_CASE("max_parallel of migrate counts for those that are preempted", "[sched][preempt]") {
  Full world;
  world.runs("many", 20, 1000, 3);
  world.runs("one", 20, 1000);
  CHECK(world.victims(urgent(2000)) == Names{"many", "one"});
}

TEST_CASE("only job types that are switched on preempt", "[sched][preempt]") {
  Full world;
  world.runs("low", 20, 4000);
  const auto type = GENERATE(as<std::string>(), "service", "batch", "system", "sysbatch");
  const auto job = urgent(1000).type(type);
  for (auto* one : {&world.options.preemption.service, &world.options.preemption.batch,
                    &world.options.preemption.system, &world.options.preemption.sysbatch})
    *one = false;
  CHECK(world.victims(job).empty());
  auto& allowed = world.options.preemption;
  (type == "service"  ? allowed.service
   : type == "batch"  ? allowed.batch
   : type == "system" ? allowed.system
                      : allowed.sysbatch) = true;
  CHECK(world.victims(job) == Names{"low"});
}

TEST_CASE("the holder of a static port is preempted for it", "[sched][preempt]") {
  Full world;
  world.runs("other", 20, 100);
  const auto holder =
      world.add(JobBuilder("holder").priority(30).group("g").task("t", 100, 100).static_port("http", 8080));
  world.run(*holder);
  REQUIRE(world.live(*holder).size() == 1);
  CHECK(world.victims(urgent(100).static_port("http", 8080)) == Names{"holder"});
}

TEST_CASE("a static port among the dynamic ones does not disturb a preemption", "[sched][preempt]") {
  const auto seed = GENERATE(range(std::uint64_t{1}, std::uint64_t{9}));
  Full world(seed);
  world.options.dynamic_ports = {25000, 25001};
  world.runs("low", 20, 4000);
  auto job = urgent(1000).port("any").build();
  NetworkResource own;
  own.reserved_ports.push_back({"own", 25000, 0, "default"});
  job.groups[0].tasks[0].resources->networks.push_back(own);
  const auto stored = std::make_shared<const Job>(job);
  world.state().put(stored);
  const auto decision = world.decide(*stored);
  REQUIRE(decision.plan.placements.size() == 1);
  CHECK(decision.plan.placements[0].preempted.size() == 1);
}

TEST_CASE("a preempted allocation is told by whom, and its job finds another place", "[sched][preempt]") {
  Full world;
  const auto low = world.runs("low", 20, 4000);
  const auto victim = world.live(*low).front()->id;
  const auto job = world.add(urgent(1000));
  world.run(*job);
  const auto winner = world.live(*job).front();
  CHECK(winner->preempted_allocations == std::vector{victim});
  const auto stopped = world.state().alloc(victim);
  CHECK(stopped->desired_status == DesiredStatus::evict);
  CHECK(*stopped->desired_description == "Preempted by alloc ID " + winner->id.text);
  CHECK(*stopped->preempted_by == winner->id);

  CHECK(world.run(*low, trigger::kPreemption).eval.failed_groups.size() == 1);
  world.add_nodes(1, 2);
  world.run(*low, trigger::kQueuedAllocs);
  REQUIRE(world.live(*low).size() == 1);
  CHECK(*world.live(*low).front()->previous_allocation == victim);
}

TEST_CASE("a preempted batch job does its work again", "[sched][preempt]") {
  Full world;
  const auto batch = world.add(JobBuilder("batch").type("batch").priority(20).task("t", 4000, 100));
  world.run(*batch);
  world.settle();
  world.run(*world.add(urgent(1000)));
  world.settle();  // the client says that it is complete
  world.add_nodes(1, 2);
  world.run(*batch, trigger::kPreemption);
  CHECK(world.live(*batch).size() == 1);
}

TEST_CASE("two placements of a plan do not preempt the same allocation", "[sched][preempt]") {
  Full world;
  world.runs("low", 20, 2000, 2);
  const auto decision =
      world.run(*world.add(JobBuilder("urgent").priority(70).group("g", 2).task("t", 2000, 100)));
  REQUIRE(decision.plan.placements.size() == 2);
  CHECK(decision.plan.placements[0].preempted.size() == 1);
  CHECK(decision.plan.placements[1].preempted.size() == 1);
  CHECK(decision.plan.placements[0].preempted != decision.plan.placements[1].preempted);
}

TEST_CASE("tasks may use their memory_max only if the cluster allows it", "[sched]") {
  SmallCluster world;
  world.add_nodes(1);
  auto job = JobBuilder("web").task("t", 100, 100).build();
  job.groups[0].tasks[0].resources->memory_max_mb = 300;
  const auto stored = std::make_shared<const Job>(job);
  world.state().put(stored);
  const auto most = [&] { return world.decide(job).plan.groups.at(0).tasks.at("t").memory_max_mb; };
  CHECK(most() == 300);
  world.options.memory_max = false;
  CHECK(most() == 0);
}

TEST_CASE("a failed allocation's replacement rather preempts on another node", "[sched][preempt]") {
  Full world(GENERATE(1U, 2U, 3U));
  world.add_nodes(1, 2);
  const auto job = world.add(urgent(1000).update(0, 30s));
  world.run(*job);
  const auto failed = world.live(*job).at(0);
  world.set_client(failed->id, ClientStatus::failed);
  world.runs("low", 20, 4000, 2);
  world.pass(1h);
  const auto decision = world.run(*job, trigger::kAllocFailure);
  REQUIRE(decision.plan.placements.size() == 1);
  CHECK(decision.plan.placements[0].preempted.size() == 1);
  CHECK(decision.plan.placements[0].node_id != failed->node_id);
}
