// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/features/ingress/jobs.h"
#include "core/model/settings/cluster_level.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;

namespace {

struct WithIngress : test::SmallCluster {
  WithIngress() {
    options.preemption.service = options.preemption.batch = true;
    add(test::NodeBuilder().attribute(kLevelAttribute, "6"));
  }
  JobPtr submit(const JobBuilder& builder) {
    const auto job = add(builder);
    run(*job);
    settle();
    return job;
  }
  std::size_t placed(const JobBuilder& job) { return decide(*add(job)).plan.placements.size(); }
  static JobBuilder own(const Job& made) {
    return JobBuilder().with([&](Job& job) { job = made; });
  }
  JobBuilder proxy() const { return own(ingress::proxy_job(settings)); }

  ingress::Settings settings{.traefik = {.path = "/traefik", .driver = "exec"},
                             .lego = {.path = "/lego", .driver = "exec"}};
};

}  // namespace

TEST_CASE("no priority evicts a proxy", "[sched][ingress]") {
  WithIngress world;
  REQUIRE(world.live(*world.submit(world.proxy())).size() == 1);
  CHECK(world.placed(JobBuilder("port").priority(100).static_port("http", 80)) == 0);
  CHECK(world.placed(JobBuilder("room").priority(100).task("t", 4000)) == 0);
}

TEST_CASE("the ports of a proxy are withheld before it is placed", "[sched][ingress]") {
  WithIngress world;
  world.add(world.proxy());
  world.add(world.own(ingress::tcp_job(world.settings, 5432)));
  const auto port = GENERATE(80, 443, 5432);
  CHECK(world.placed(JobBuilder("static").static_port("p", port)) == 0);
  CHECK(world.placed(JobBuilder("system").type("system").priority(100).static_port("p", port)) == 0);
  CHECK(world.placed(JobBuilder("beside").static_port("p", port + 1)) == 1);
  world.options.dynamic_ports = {port, port};
  CHECK(world.placed(JobBuilder("dynamic").port("p")) == 0);
}

TEST_CASE("ports are free on nodes that no proxy is meant for", "[sched][ingress]") {
  WithIngress world;
  SECTION("stopped") { world.add(world.proxy().stopped()); }
  SECTION("constrained") { world.add(world.proxy().constraint("${meta.edge}", "=", "yes")); }
  SECTION("another pool") {
    world.settings.node_pool = "edge";
    world.add(world.proxy());
  }
  CHECK(world.placed(JobBuilder().static_port("http", 80)) == 1);
}

TEST_CASE("a job keeps the port that it held before the ingress, and gains no other", "[sched][ingress]") {
  WithIngress world;
  const auto holder = [](std::int64_t cpu) {
    return JobBuilder("old").priority(10).task("t", cpu).static_port("http", 80);
  };
  world.submit(holder(100));
  CHECK(world.placed(world.proxy()) == 0);
  CHECK(world.placed(holder(200).port("more")) == 1);
  CHECK(world.placed(holder(200).static_port("https", 443)) == 0);
}

TEST_CASE("lego runs on a full node with its memory limit, and evicts nothing", "[sched][ingress]") {
  WithIngress world;
  const auto filler = world.submit(JobBuilder("filler").priority(1).task("t", 4000, 8192).with([](Job& job) {
    job.groups[0].ephemeral_disk = EphemeralDisk{.size_mb = 100'000};
  }));
  const auto order =
      world.own(ingress::order_job(world.settings, "a.example", ingress::order_id("a.example", "1")));
  const auto runs = world.live(*world.submit(order));
  REQUIRE(runs.size() == 1);
  CHECK(amount(*runs[0]) == Amount{});
  CHECK(runs[0]->task_resources->at(ingress::kLegoTask).memory_mb == 128);
  CHECK(world.live(*filler).size() == 1);
  CHECK(world.placed(JobBuilder("certificate-of-a-user").type("batch").priority(1)) == 0);
}
