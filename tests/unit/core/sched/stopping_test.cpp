// SPDX-License-Identifier: MPL-2.0
// What a stopping allocation holds is free for its replacement, and for others when it has ended.
#include <catch2/catch.hpp>

#include "core/leader/plan_check.h"
#include "tests/support/csi_scene.h"
#include "tests/support/host_volume_scene.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::NodeBuilder;

namespace {

// Two jobs of one kind do not fit on the node together.
JobBuilder needing(const std::string& kind, const std::string& id) {
  auto job = JobBuilder(id).task("t", 100, kind == "memory" ? 5000 : 64);
  if (kind == "port") job.static_port("db", 5432);
  if (kind == "volume")
    job.with(test::asking_for(test::host_volume_command("data", "single-node-single-writer")));
  if (kind == "cores")
    job.with([](Job& j) {
      j.groups[0].tasks[0].resources->cpu = 0;
      j.groups[0].tasks[0].resources->cores = 3;
    });
  return job;
}

JobBuilder changed(JobBuilder job, const std::string& word) {
  return job.with([&](Job& j) {
    j.groups[0].tasks[0].env["WORD"] = word;
    j.groups[0].update.emplace().stagger = 1s;  // all at once
  });
}

struct OneNode : test::SmallCluster {
  OneNode() {
    add(NodeBuilder(1).attribute("cpu.numcores", "4").with([](Node& node) {
      node.host_volumes["data"] = {"data", "/data", false, ""};
      node.cores = CoreSet({0, 1, 2, 3});
    }));
  }
  // How many allocations are placed. The leader must accept what the scheduler has made.
  std::size_t places(const JobBuilder& job) {
    const auto decision = decide(*add(job));
    CHECK(leader::PlanCheck().check(decision.plan, state()).refused.empty());
    apply(decision);
    return decision.plan.placements.size();
  }
};

}  // namespace

TEST_CASE("what a stopping allocation holds goes to its replacement, and to others after its end",
          "[sched][stopping]") {
  const std::string kind = GENERATE("memory", "port", "volume", "cores");
  CAPTURE(kind);
  OneNode world;
  const auto early =
      world.decide(*world.add(needing(kind, "other"))).plan;  // of a scheduler that saw an empty node
  REQUIRE(world.places(needing(kind, "db")) == 1);
  world.settle();
  SECTION("an update, and another before the first has begun") {
    CHECK(world.places(changed(needing(kind, "db"), "two")) == 1);
    CHECK(world.places(changed(needing(kind, "db"), "three")) == 1);
  }
  SECTION("stop and run") {
    world.places(needing(kind, "db").stopped());
    CHECK(world.places(needing(kind, "db")) == 1);
  }
  SECTION("another job") {
    const auto stop = world.decide(*world.add(needing(kind, "db").stopped()));
    leader::PlanCheck check;
    REQUIRE(check.check(stop.plan, world.state()).whole);
    CHECK_FALSE(check.check(early, world.state()).whole);  // the stop is on its way
    world.apply(stop);
    CHECK_FALSE(leader::PlanCheck().check(early, world.state()).whole);
    CHECK(world.places(needing(kind, "other")) == 0);
    world.settle();
    CHECK(world.places(needing(kind, "other")) == 1);
  }
}

TEST_CASE("an allocation and its replacement count once, with the larger size", "[sched][stopping]") {
  OneNode world;
  const auto of_size = [](const char* id, std::int64_t cpu, const char* word) {
    return changed(JobBuilder(id).group("g", 2).task("t", cpu, 64), word);
  };
  world.places(of_size("a", 1000, "one"));
  world.places(of_size("b", 1000, "one"));
  world.settle();
  CHECK(world.places(of_size("a", 500, "two")) == 2);
  CHECK(world.places(of_size("b", 1000, "two")) == 2);
  CHECK(world.places(of_size("c", 500, "one")) == 0);
  world.settle();
  CHECK(world.places(of_size("c", 500, "one")) == 2);
}

TEST_CASE("nothing is preempted for room that a stopping allocation is about to free", "[sched][stopping]") {
  OneNode world;
  world.options.preemption.service = true;
  const auto half = [](const char* id, std::int64_t priority) {
    return JobBuilder(id).priority(priority).task("t", 2000, 64);
  };
  world.places(half("leaving", 20));
  world.places(half("staying", 20));
  world.settle();
  world.places(half("leaving", 20).stopped());
  CHECK(world.places(half("urgent", 80)) == 0);
  world.settle();
  CHECK(world.places(half("urgent", 80)) == 1);
  CHECK(world.places(half("second", 80)) == 1);  // this one preempts
  CHECK(world.live(*world.state().job({"default", {"staying"}})).empty());
}

TEST_CASE("a job whose allocation has failed for good runs again after a stop or a purge",
          "[sched][stopping]") {
  OneNode world;
  const auto job = JobBuilder("web").task("t").with([](Job& j) {
    j.groups[0].reschedule_policy.emplace().attempts = 0;
    j.groups[0].reschedule_policy->unlimited = false;
  });
  const auto first = world.add(job);
  world.run(*first);
  world.set_client(world.live(*first).at(0)->id, ClientStatus::failed);
  REQUIRE(world.run(*first).plan.placements.empty());
  SECTION("stop") {
    world.places(JobBuilder(job).stopped());
    CHECK(world.places(job) == 1);
  }
  SECTION("purge") {
    const auto index = world.state().index().value + 1;
    const auto anew = JobBuilder(job).index(index, index).share();
    world.state().put(anew);
    CHECK(world.run(*anew).plan.placements.size() == 1);
  }
}
