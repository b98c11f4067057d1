// SPDX-License-Identifier: MPL-2.0
// When an allocation is healthy for its deployment.
#include <catch2/catch.hpp>

#include "tests/unit/core/client/node.h"

using namespace test;
using core::model::ClientStatus;

namespace {

std::shared_ptr<core::model::Allocation> deployed(const Spec& spec, const std::string& deployment = "d1",
                                                  std::uint64_t index = 10) {
  auto alloc = place(spec, "a1", index);
  alloc->deployment_id = core::DeploymentId{deployment};
  return alloc;
}

// A node with one allocation of a deployment, that has just begun to run.
struct Deployed : Node {
  explicit Deployed(const Spec& given = {}) : spec(given) {
    join();
    assign({deployed(spec)}, 20);
    start();
    reported();
  }
  std::optional<bool> health() const { return client.alloc({"a1"})->report().health.healthy; }
  // All reports are taken.
  std::optional<bool> reported() {
    std::optional<bool> last;
    while (auto report = take<Report>()) {
      last = report->updates[0].health.healthy;
      feed(ReportAccepted{});
    }
    return last;
  }
  Spec spec;
};

Spec with_check() {
  Spec spec;
  core::model::Service service;
  service.name = "page";
  service.checks.resize(1);
  spec.task().services = {service};
  return spec;
}

}  // namespace

TEST_CASE("an allocation is healthy when it has run for ten seconds, and that is told at once",
          "[client][health]") {
  Deployed node;
  node.run(10s - 1ns);
  CHECK_FALSE(node.health());
  node.run(1ns);
  CHECK(node.health() == true);
  CHECK(node.reported() == true);
}

TEST_CASE("a restart begins the time again, and the last failure is the end", "[client][health]") {
  Deployed node;
  node.run(9s);
  node.exit(1);
  node.run(20s);  // until it is started again
  node.start();
  node.run(9s);
  CHECK_FALSE(node.health());
  node.run(1s);
  CHECK(node.health() == true);
  for (int i = 0; i < 2; ++i) {
    node.exit(1);
    node.run(20s);
    node.start();
  }
  CHECK(node.client.alloc({"a1"})->status() == ClientStatus::failed);
  CHECK(node.health() == false);
}

TEST_CASE("an allocation that does not get healthy by its deadline is not", "[client][health]") {
  Spec spec = with_check();
  spec.group().update = core::model::UpdateStrategy{.stagger = 30s,
                                                    .max_parallel = 1,
                                                    .health_check = "checks",
                                                    .min_healthy_time = 5s,
                                                    .healthy_deadline = 1min,
                                                    .progress_deadline = 10min};
  Deployed node(spec);
  node.run(59s);
  CHECK_FALSE(node.health());
  node.run(1s);
  CHECK(node.health() == false);
  CHECK(node.client.alloc({"a1"})->status() == ClientStatus::running);
}

TEST_CASE("checks must be good for as long, without a break", "[client][health]") {
  Deployed node(with_check());
  node.run(30s);
  CHECK_FALSE(node.health());
  node.feed(ChecksJudged{{"a1"}, true});
  node.run(9s);
  node.feed(ChecksJudged{{"a1"}, false});
  node.run(5s);
  node.feed(ChecksJudged{{"a1"}, true});
  node.run(9s);
  CHECK_FALSE(node.health());
  node.run(1s);
  CHECK(node.health() == true);
}

TEST_CASE("health_check says what counts", "[client][health]") {
  auto spec = with_check();
  spec.group().update = core::model::UpdateStrategy{.stagger = 30s,
                                                    .max_parallel = 1,
                                                    .health_check = "task_states",
                                                    .min_healthy_time = 5s,
                                                    .healthy_deadline = 1min,
                                                    .progress_deadline = 10min};
  SECTION("tasks alone") {
    Deployed node(spec);
    node.run(5s);
    CHECK(node.health() == true);
  }
  SECTION("what people say") {
    spec.group().update->health_check = "manual";
    Deployed node(spec);
    node.run(1h);
    CHECK_FALSE(node.health());
  }
}

TEST_CASE("what has run for long is healthy at once for the next deployment", "[client][health]") {
  Deployed node;
  node.run(1min);
  node.reported();
  node.assign({deployed(node.spec, "d2", 30)}, 40);
  CHECK(node.health() == true);
  CHECK(node.reported() == true);
}

TEST_CASE("an allocation that belongs to no deployment is not judged", "[client][health]") {
  Node node;
  node.join();
  node.assign({place(Spec{})}, 20);
  node.start();
  node.run(1min);
  CHECK_FALSE(node.client.alloc({"a1"})->report().health.healthy);
}

TEST_CASE("a replacement outside a deployment is judged by its migrate block", "[client][health]") {
  auto spec = with_check();
  spec.job.type = "service";
  const std::string what_counts = GENERATE("task_states", "checks");
  spec.job.groups[0].migrate = {
      .health_check = what_counts, .min_healthy_time = 30s, .healthy_deadline = 1min};
  auto alloc = place(spec);
  alloc->previous_allocation = AllocId{"a0"};
  Node node;
  node.join();
  node.assign({alloc}, 20);
  node.start();
  const auto health = [&] { return node.client.alloc({"a1"})->report().health.healthy; };
  node.run(29s);
  CHECK_FALSE(health());
  node.run(32s);
  CHECK(health() == (what_counts == "task_states"));  // its check has never passed
}
