// SPDX-License-Identifier: MPL-2.0
// Changes without a gap: migrate.surge, fetching before a stop, and a revert without canaries.
#include <catch2/catch.hpp>

#include "core/leader/plan_check.h"
#include "core/model/job/properties.h"
#include "core/model/network/modes.h"
#include "core/model/settings/cluster_level.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::NodeBuilder;

namespace {

JobBuilder with_artifact(const std::string& file, std::int64_t canaries = 0) {
  return JobBuilder("web").task("t").with([&](Job& j) {
    j.update.max_parallel = 1;
    j.update.canary = canaries;
    j.groups[0].tasks[0].artifacts.emplace_back().source = "http://files.example/" + file;
  });
}

struct Deployed : test::SmallCluster {
  explicit Deployed(const JobBuilder& first) {
    for (const std::uint64_t n : {1U, 2U})
      add(NodeBuilder(n)
              .attribute(std::string(kClusterNetworkAttribute), "true")
              .attribute("network.modes", "bridge")
              .driver("docker"));
    job = add(first);
    run(*job);
    settle();
    heal();
    set_deployment(*job, DeploymentStatus::successful);
    old = live(*job).at(0);
  }
  void surge() {
    change(old->id, [](Allocation& alloc) { alloc.desired_transition.surge = true; });
    const auto decision = decide(*job);
    CHECK(leader::PlanCheck().check(decision.plan, state()).refused.empty());
    apply(decision);
  }
  void fetched(const std::string& error) {
    TaskState task;
    task.prefetched = {job->job_modify_index.value, error};
    change(old->id, [&](Allocation& alloc) { alloc.task_states = TaskStates{{"t", task}}; });
    run(*job);
  }
  bool old_runs() { return !state().alloc(old->id)->server_terminal(); }

  JobPtr job;
  AllocPtr old;
};

}  // namespace

TEST_CASE("with surge an allocation runs on until its replacement is healthy", "[sched][surge]") {
  Deployed w(with_artifact("1"));
  w.surge();
  REQUIRE(w.live(*w.job).size() == 2);
  const auto next = *w.state().alloc(w.old->id)->next_allocation;
  w.settle();
  CHECK(w.run(*w.job).plan.placements.empty());
  CHECK(w.old_runs());
  SECTION("it is") {
    w.set_health(next, true);
    w.run(*w.job);
    CHECK(!w.old_runs());
    CHECK(w.live(*w.job).size() == 1);
  }
  SECTION("it is not") {
    w.set_health(next, false);
    w.run(*w.job);
    CHECK(w.old_runs());
    CHECK(w.live(*w.job).size() == 1);  // the node has no drain whose deadline could end the wait
    CHECK(w.run(*w.job).plan.placements.empty());
  }
  SECTION("the drain's deadline comes first") {
    w.change(w.old->id, [](Allocation& alloc) { alloc.desired_transition.migrate = true; });
    CHECK(w.run(*w.job).plan.placements.empty());
    CHECK(!w.old_runs());
  }
  SECTION("the job is scaled to nothing") {
    w.run(*w.add(with_artifact("1").count(0)));
    CHECK(w.live(*w.job).empty());
  }
}

TEST_CASE("with surge an allocation runs on while there is no room for its replacement", "[sched][surge]") {
  Deployed w(with_artifact("1"));
  for (const std::uint64_t n : {1U, 2U}) w.add(NodeBuilder(n).ineligible());
  w.surge();
  CHECK(w.old_runs());
  CHECK(w.live(*w.job).size() == 1);
}

TEST_CASE("an update stops an allocation only when its node has fetched the new version",
          "[sched][prefetch]") {
  Deployed w(with_artifact("1"));
  w.job = w.add(with_artifact("2"));
  const auto asked = w.run(*w.job).plan;
  CHECK(asked.placements.empty());
  CHECK(asked.stops.at(0).prefetch);
  CHECK(w.old_runs());
  const std::string error = GENERATE("", "404");
  w.fetched(error);
  CHECK(w.old_runs() == !error.empty());
  CHECK(w.live(*w.job).at(0)->node_id == w.old->node_id);
}

TEST_CASE("an image is fetched first if only a variable in its name has changed", "[sched][prefetch]") {
  const auto version = [](const char* tag) {
    return with_artifact("").with([tag](Job& j) {
      auto& task = j.groups[0].tasks[0];
      task.artifacts.clear();
      task.config["image"] = {R"("app:${TAG}")"};
      task.env["TAG"] = tag;
      task.driver = "docker";
    });
  };
  Deployed w(version("1"));
  w.run(*w.add(version("typo")));
  CHECK(w.old_runs());
}

TEST_CASE("a Compose service is stopped only when its node has found the ports free", "[sched][prefetch]") {
  const auto version = [](std::int64_t port) {
    return JobBuilder("web").task("t").static_port("http", port).with([](Job& j) {
      j.meta[kProjectMeta] = "web";
      j.update.max_parallel = 1;
      j.groups[0].networks[0].mode = NetworkMode::cluster;
      j.groups[0].networks[0].reserved_ports[0].host_ip = "0.0.0.0";
    });
  };
  const std::string error = GENERATE("", "port :81 is taken on this node");
  Deployed w(version(80));
  w.job = w.add(version(81));
  w.run(*w.job);
  REQUIRE(w.old_runs());
  w.fetched(error);
  CHECK(w.old_runs() == !error.empty());
}

TEST_CASE("a dry run shows the replacement that follows a prefetch", "[sched][prefetch]") {
  Deployed w(with_artifact("1"));
  w.options.follow_prefetch = false;
  CHECK(w.decide(*w.add(with_artifact("2"))).plan.placements.size() == 1);
}

TEST_CASE("a version that is registered as stable has no canaries", "[sched][deployment]") {
  const auto version = [](const char* number) {
    return with_artifact("", 1).with([number](Job& j) {
      j.groups[0].tasks[0].artifacts.clear();
      j.groups[0].tasks[0].env["V"] = number;
    });
  };
  Deployed w(version("1"));
  const bool stable = GENERATE(false, true);
  const auto plan = w.run(*w.add(version("2").with([&](Job& j) { j.stable = stable; }))).plan;
  CHECK(plan.deployment->groups.at("web").desired_canaries == (stable ? 0 : 1));
  CHECK(w.old_runs() == !stable);
}
