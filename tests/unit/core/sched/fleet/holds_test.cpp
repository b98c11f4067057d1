// SPDX-License-Identifier: MPL-2.0
// Cores and devices that tasks have for themselves.
#include "core/sched/fleet/holds.h"

#include <catch2/catch.hpp>

#include <set>
#include <string>

#include "core/leader/plan_check.h"
#include "core/sched/rules/devices.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using namespace test;

namespace {

// Four cores of 1000 MHz, of which tasks may have the last three.
NodeBuilder node(std::uint64_t n) {
  return NodeBuilder(n).attribute("cpu.numcores", "4").with([](Node& node) {
    node.cores = CoreSet({1, 2, 3});
  });
}

JobBuilder wants_cores(std::int64_t cores, std::int64_t count) {
  return JobBuilder("pinned").type("batch").group("g", count).task("server").with([cores](Job& job) {
    auto& resources = *job.groups[0].tasks[0].resources;
    resources.cpu = 0;
    resources.cores = cores;
  });
}

const Held& held(const AllocPtr& alloc) { return alloc->held->at("server"); }

NodeBuilder with_gpus(std::uint64_t n, const std::string& model, std::size_t count,
                      const std::string& memory) {
  return NodeBuilder(n).with([&](Node& node) {
    auto& group = node.devices.emplace_back();
    group.vendor = "nvidia";
    group.type = "gpu";
    group.name = model;
    group.attributes = {{"memory", memory}};
    for (std::size_t i = 0; i < count; ++i)
      group.devices.push_back(
          {.id = "GPU-" + std::to_string(i), .healthy = true, .health_description = {}, .pci_bus_id = {}});
  });
}

JobBuilder wants_gpus(const std::string& request) {
  return JobBuilder("vision").type("batch").group("g", 1).task("server").with(
      [&](Job& job) { job.groups[0].tasks[0].resources->devices = {request}; });
}

}  // namespace

TEST_CASE("no core is given twice, and each is worth its share of the node's MHz", "[sched][cores]") {
  SmallCluster world;
  world.add(node(1));
  const auto job = world.add(wants_cores(1, 4));
  const auto decision = world.run(*job);
  const auto live = world.live(*job);
  REQUIRE(live.size() == 3);
  std::set<std::string> cores;
  for (const auto& alloc : live) {
    cores.insert(held(alloc).cores.text());
    CHECK(alloc->task_resources->at("server").cpu == 1000);
  }
  CHECK(cores == std::set<std::string>{"1", "2", "3"});
  CHECK(decision.eval.failed_groups.at("g").dimension_exhausted ==
        std::map<std::string, std::int64_t>{{"cores", 1}});
  // Whoever ends leaves its core to the next one.
  world.set_client(live[1]->id, ClientStatus::complete);
  const auto free = held(live[1]).cores;
  REQUIRE(decision.follow_ups.size() == 1);
  const auto next = world.run(decision.follow_ups[0]);
  REQUIRE(next.plan.placements.size() == 1);
  CHECK(next.plan.placements[0].held.at("server").cores == free);
}

TEST_CASE("who has cores leaves less cpu to others", "[sched][cores]") {
  SmallCluster world;
  world.add(node(1));
  world.run(*world.add(wants_cores(3, 1)));
  const auto others = world.add(JobBuilder("plain").type("batch").group("g", 2).task("server", 900));
  const auto decision = world.run(*others);
  CHECK(world.live(*others).size() == 1);
  CHECK(decision.eval.failed_groups.at("g").dimension_exhausted.contains("cpu"));
}

TEST_CASE("a node without control groups for cores gives none", "[sched][cores]") {
  SmallCluster world;
  world.add(NodeBuilder(1));
  const auto job = world.add(wants_cores(1, 1));
  CHECK(world.run(*job).eval.failed_groups.at("g").dimension_exhausted.contains("cores"));
}

TEST_CASE("an update in place leaves a task its cores", "[sched][cores]") {
  SmallCluster world;
  world.add(node(1));
  const auto job = world.add(wants_cores(2, 1));
  world.run(*job);
  world.settle();
  const auto before = world.live(*job).at(0);
  const auto next = world.add(wants_cores(2, 1).with([](Job& j) { j.groups[0].tasks[0].kill_timeout = 9s; }));
  world.run(*next);
  const auto after = world.live(*next).at(0);
  CHECK(after->id == before->id);
  CHECK(after->job_version == 1);
  CHECK(held(after) == held(before));
  CHECK(after->task_resources->at("server").cpu == 2000);
}

TEST_CASE("of two plans that want one core the leader lets one through", "[sched][cores][leader]") {
  SmallCluster world;
  world.add(node(1));
  const auto first = world.decide(*world.add(wants_cores(1, 1)));
  const auto second =
      world.decide(*world.add(JobBuilder(wants_cores(1, 1)).with([](Job& job) { job.id = {"other"}; })));
  REQUIRE(first.plan.placements.at(0).held == second.plan.placements.at(0).held);
  leader::PlanCheck check;
  CHECK(check.check(first.plan, world.state()).whole);
  const auto verdict = check.check(second.plan, world.state());
  CHECK_FALSE(verdict.whole);
  CHECK(verdict.refused.at(0).second == "cores or devices are taken");
}

TEST_CASE("devices are counted, and those that are not healthy are not given", "[sched][devices]") {
  SmallCluster world;
  world.add(with_gpus(1, "T4", 2, "15109 MiB").with([](Node& node) {
    node.devices[0].devices[0].healthy = false;
  }));
  const auto one = world.add(wants_gpus(R"([{"Name":"nvidia/gpu"}])"));
  world.run(*one);
  const auto placed = world.live(*one);
  REQUIRE(placed.size() == 1);
  CHECK(held(placed[0]).devices.at(0).ids == std::vector<std::string>{"GPU-1"});
  const auto another = world.add(wants_gpus(R"([{"Name":"gpu"}])").with([](Job& job) { job.id = {"late"}; }));
  CHECK(world.run(*another).eval.failed_groups.at("g").dimension_exhausted.contains(
      "devices: no devices match request"));
}

TEST_CASE("rules about devices compare quantities whatever their unit", "[sched][devices]") {
  SmallCluster world;
  world.add(with_gpus(1, "T4", 1, "15109 MiB"));
  world.add(with_gpus(2, "H200", 1, "143771 MiB"));
  const auto big = world.add(wants_gpus(
      R"([{"Name":"nvidia/gpu","Constraints":[{"LTarget":"${device.attr.memory}","Operand":">=","RTarget":"40 GiB"}]}])"));
  world.run(*big);
  REQUIRE(world.live(*big).size() == 1);
  CHECK(held(world.live(*big)[0]).devices.at(0).name == "H200");
  const auto none = world.add(wants_gpus(R"([{"Name":"amd/gpu"}])").with([](Job& job) { job.id = {"amd"}; }));
  CHECK(world.run(*none).eval.failed_groups.at("g").constraint_filtered.at("missing devices") == 2);
}

TEST_CASE("a quantity with a unit is a plain number, however great", "[sched][devices]") {
  CHECK(sched::in_base_unit("2 GiB") == sched::in_base_unit("2048 MiB"));
  CHECK(sched::in_base_unit("1.5 kB") == "1500");
  CHECK(sched::in_base_unit("16777216 TiB") == "18446744073709551616.000000");
  CHECK(sched::in_base_unit("Tesla T4") == "Tesla T4");
}

TEST_CASE("of the devices of one node the preferred ones are given", "[sched][devices]") {
  SmallCluster world;
  auto mixed = with_gpus(1, "A", 1, "1 GiB").build();
  auto other = mixed.devices[0];
  other.name = "B";
  mixed.devices.push_back(other);
  const auto asked =
      R"([{"Name":"gpu","Affinities":[{"LTarget":"${device.model}","Operand":"=","RTarget":"B","Weight":50}]}])";
  const sched::HoldIndex index(mixed);
  PlanGroup group;
  group.tasks["server"].devices = {asked};
  const auto offer = index.offer(group);
  REQUIRE(offer.ok());
  CHECK(offer->at("server").devices.at(0).name == "B");
}

TEST_CASE("a job preempts the allocation that holds its cores or devices, and no other", "[sched][preempt]") {
  SmallCluster world;
  world.options.preemption.batch = true;
  const bool cores = GENERATE(true, false);
  world.add(cores ? node(1) : with_gpus(1, "T4", 1, "15109 MiB"));
  auto wants = cores ? wants_cores(3, 1) : wants_gpus(R"([{"Name":"gpu"}])");
  world.run(*world.add(JobBuilder("bystander").priority(10).task("server")));
  const auto holder = world.add(wants.priority(30));
  world.run(*holder);
  const auto before = world.live(*holder).at(0);
  wants.with([](Job& job) { job.id = {"urgent"}; });

  CHECK(world.decide(*world.add(wants.priority(39))).plan.placements.empty());
  const auto urgent = world.add(wants.priority(40));
  const auto decision = world.run(*urgent);
  REQUIRE(decision.plan.placements.size() == 1);
  CHECK(decision.plan.placements[0].preempted == std::vector<AllocId>{before->id});
  CHECK(to_json(held(world.live(*urgent).at(0))) == to_json(held(before)));
}
