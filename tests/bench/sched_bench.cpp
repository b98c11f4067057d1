// SPDX-License-Identifier: MPL-2.0
// The duration of a scheduling decision, by size of the cluster and of the job, and how tightly it packs.
#define CATCH_CONFIG_ENABLE_BENCHMARKING
#include <catch2/catch.hpp>

#include <chrono>

#include "core/model/alloc/deployed.h"
#include "core/model/cluster/cluster.h"
#include "core/sched/scheduler.h"
#include "tests/bench/table.h"
#include "tests/support/builders.h"

using namespace core;
using namespace core::model;

namespace {

// Nodes are of equal size, in 5 classes and 40 racks.
NodePtr racked_node(std::uint64_t n) {
  return test::NodeBuilder(n)
      .node_class("c" + std::to_string(n % 5))
      .meta("rack", "r" + std::to_string(n % 40))
      .share();
}

// Nodes of several classes, half of them with existing allocations, and a job to be placed.
std::shared_ptr<const StateView> cluster(std::uint64_t nodes, const JobPtr& job) {
  const auto resident = test::JobBuilder("resident").group("g", 1).task("server", 500, 512).share();
  std::vector<Change> changes{{Index{1}, JobChanged{resident}}, {Index{1}, JobChanged{job}}};
  for (std::uint64_t n = 1; n <= nodes; ++n) {
    const auto node = racked_node(n);
    changes.push_back({Index{1 + n}, NodeChanged{node}});
    if (n % 2 == 0)
      changes.push_back(
          {Index{1 + n},
           AllocChanged{test::AllocBuilder(resident, node, n).id(test::uuid(1'000'000 + n)).share(), true}});
  }
  Cluster out;
  out.apply(changes);
  return out.snapshot();
}

test::JobBuilder web(std::int64_t count) {
  return test::JobBuilder("web")
      .group("api", count)
      .task("server", 100, 64)
      .constraint("${attr.kernel.name}", "=", "linux");
}

void measure(const std::string& name, std::uint64_t nodes, const JobPtr& job) {
  const auto view = cluster(nodes, job);
  const sched::Fleet fleet(*view);
  const auto eval = test::EvalBuilder(1, *job).build();
  Rng rng(1);
  BENCHMARK(name + ", with a fleet") { return sched::schedule(eval, fleet, rng, {1}); };
  BENCHMARK(name + ", from a view") { return sched::schedule(eval, *view, rng, {1}); };
}

// A cluster in which plans take effect at once: what is placed runs and is healthy, what is stopped has
// ended.
class Obedient {
 public:
  explicit Obedient(std::uint64_t nodes) {
    for (std::uint64_t n = 1; n <= nodes; ++n) put(NodeChanged{racked_node(n)});
  }

  // Registers the job, or its next version, and evaluates it until there is nothing more to place.
  void run(Job job) {
    const auto before = cluster_.snapshot()->job(key(job));
    job.modify_index = job.job_modify_index = cluster_.index().next();
    job.create_index = before ? before->create_index : job.modify_index;
    job.version = before ? before->version + 1 : 0;
    const auto shared = std::make_shared<const Job>(std::move(job));
    put(JobChanged{shared});
    auto missing = *shared->groups[0].count;
    while (missing > 0) {
      const auto view = cluster_.snapshot();
      const auto eval = test::EvalBuilder(++evals_, *shared).build();
      const auto begun = std::chrono::steady_clock::now();
      const sched::Fleet fleet(*view, roster_);
      const auto decision = sched::schedule(eval, fleet, rng_, {1});
      roster_ = fleet.roster();
      seconds += std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count();
      REQUIRE(!decision.plan.placements.empty());
      missing -= static_cast<std::int64_t>(decision.plan.placements.size());
      apply(decision.plan, shared, *view);
    }
  }

  // The nodes that have allocations, divided by the fewest that could hold their sum of CPU and of memory.
  double used_against_bound() {
    Amount sum, size;
    double used = 0;
    const auto view = cluster_.snapshot();
    view->each_node([&](const NodePtr& node) {
      const auto amount = view->used_on(node->id);
      sum += amount;
      size = capacity(*node);
      if (amount != Amount{}) ++used;
    });
    const auto nodes = [](std::int64_t all, std::int64_t each) {
      const auto whole = (all + each - 1) / each;
      return static_cast<double>(whole);
    };
    return used / std::max(nodes(sum.cpu, size.cpu), nodes(sum.memory_mb, size.memory_mb));
  }

  double seconds = 0;  // in the scheduler, with building a fleet for each evaluation

 private:
  void put(Fact fact) { cluster_.apply({{cluster_.index().next(), std::move(fact)}}); }

  void apply(const Plan& plan, const JobPtr& job, const StateView& view) {
    auto deployment = plan.deployment;
    for (const auto& stop : plan.stops) {
      auto alloc = *view.alloc(stop.id);
      alloc.desired_status = stop.desired_status;
      alloc.client_status = ClientStatus::complete;
      put(AllocChanged{std::make_shared<const Allocation>(std::move(alloc))});
    }
    for (const auto& placement : plan.placements) {
      auto alloc = placed_alloc(plan, placement, job);
      alloc.client_status = ClientStatus::running;
      alloc.health.healthy = true;
      alloc.create_index = alloc.modify_index = cluster_.index().next();
      if (const auto stored = view.deployment(*alloc.deployment_id); stored && !deployment)
        deployment = *stored;
      if (deployment) count(deployment->groups.at(alloc.task_group), alloc, Joins{}, {1});
      put(AllocChanged{std::make_shared<const Allocation>(std::move(alloc)), true});
    }
    if (!deployment) return;
    if (plan.deployment) deployment->create_index = cluster_.index().next();
    put(DeploymentChanged{std::make_shared<const Deployment>(std::move(*deployment))});
  }

  Cluster cluster_;
  std::shared_ptr<const sched::Roster> roster_;  // kept as the leader keeps it
  Rng rng_{1};
  std::uint64_t evals_ = 0;
};

// Of 20 jobs with 1,000 allocations each.
double placements_per_second(std::uint64_t nodes, bool preferences) {
  Obedient cluster(nodes);
  for (int number = 0; number < 20; ++number)
    cluster.run(web(1000)
                    .with([&](Job& j) {
                      j.id.text += std::to_string(number);
                      if (!preferences) return;
                      j.spreads.push_back({"${meta.rack}", 100, {}});
                      j.affinities.push_back({"${node.class}", "c1", "=", 50});
                    })
                    .build());
  return 20'000 / cluster.seconds;
}

}  // namespace

TEST_CASE("one placement", "[bench][sched]") {
  measure("1 on 10 nodes", 10, web(1).share());
  measure("1 on 5,000 nodes", 5000, web(1).share());
}

TEST_CASE("a hundred placements on 5,000 nodes", "[bench][sched]") {
  measure("100", 5000, web(100).share());
  measure("100 with a dynamic port", 5000, web(100).port("http").share());
  measure("100 spread over racks", 5000,
          web(100)
              .with([](Job& j) {
                j.spreads.push_back({"${meta.rack}", 100, {}});
              })
              .share());
  measure("100 on distinct hosts", 5000,
          web(100)
              .with([](Job& j) {
                j.constraints.push_back({"", "", "distinct_hosts"});
              })
              .share());
}

TEST_CASE("the fleet of 5,000 nodes", "[bench][sched]") {
  const auto view = cluster(5000, web(1).share());
  BENCHMARK("built from a view") { return sched::Fleet(*view).hosts().size(); };
}

TEST_CASE("placements per second of the scheduler alone", "[bench][sched][figures]") {
  for (int round = 0; round < bench::rounds(); ++round) {
    const auto plain = placements_per_second(5000, false), larger = placements_per_second(10'000, false);
    bench::row("scheduler alone, 5,000 nodes", plain, "/s");
    bench::row("scheduler alone, 5,000 nodes, spread and affinity", placements_per_second(5000, true), "/s");
    bench::row("scheduler alone, 10,000 nodes", larger, "/s");
    bench::row("scheduler alone, time with 10,000 nodes against 5,000", plain / larger, "x");
  }
  bench::print_rows();
}

TEST_CASE("a rolling update of 1,000 allocations on 5,000 nodes", "[bench][sched][figures]") {
  for (int round = 0; round < bench::rounds(); ++round)
    for (const int parallel : {10, 1}) {
      Obedient cluster(5000);
      auto job = web(1000).update(parallel, 30s).build();
      cluster.run(job);
      cluster.seconds = 0;
      job.groups[0].tasks[0].env["VERSION"] = "2";
      cluster.run(job);
      bench::row("rolling update of 1,000, " + std::to_string(parallel) + " at a time, scheduler's time",
                 cluster.seconds, "s");
    }
  bench::print_rows();
}

TEST_CASE("nodes used by 400 jobs of random sizes", "[bench][sched][figures]") {
  Obedient cluster(5000);
  Rng rng(1);
  const auto up_to = [&](std::uint64_t most) { return static_cast<std::int64_t>(1 + rng.next() % most); };
  for (int number = 0; number < 400; ++number) {
    const auto count = up_to(50), cpu = 100 * up_to(10), memory = 128 * up_to(8);
    cluster.run(
        test::JobBuilder("job-" + std::to_string(number)).group("g", count).task("t", cpu, memory).build());
  }
  bench::row("nodes used against the lower bound of their volume", cluster.used_against_bound(), "x");
  bench::print_rows();
}
