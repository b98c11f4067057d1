// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/leader/deployments.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using leader::Deployments;
using test::AllocBuilder;
using test::JobBuilder;
using test::NodeBuilder;

namespace {

constexpr WallTime kStart{1'000'000'000'000'000'000};

// One job, "web" with two allocations of a deployment that began at kStart.
struct Watched {
  Watched() {
    deployment.id = {test::uuid(0xd1)};
    deployment.job_id = job->id;
    deployment.create_index = {20};
    auto& group = deployment.groups["web"];
    group.progress_deadline = 10min;
    group.require_progress_by.at = kStart + 10min;
    group.desired_total = 2;
    state.put(node).put(job);
    put();
    put_alloc(0, [](Allocation&) {});
    put_alloc(1, [](Allocation&) {});
    machine.rebuild(state);
  }
  void put() {
    deployment.modify_index = {++index};
    auto now = std::make_shared<const Deployment>(deployment);
    state.put(now);
    machine.on_change({{index}, DeploymentChanged{now}});
  }
  void put_alloc(std::uint64_t n, const std::function<void(Allocation&)>& change) {
    auto alloc = AllocBuilder(job, node, n)
                     .id(test::uuid(0xa0 + n))
                     .client(ClientStatus::running)
                     .index(21, ++index)
                     .build();
    alloc.deployment_id = deployment.id;
    change(alloc);
    if (alloc.health.healthy) alloc.health.modify_index = {index};
    auto now = std::make_shared<const Allocation>(std::move(alloc));
    state.put(now);
    machine.on_change({{index}, AllocChanged{now}});
  }
  void evaluated() {
    ++index;
    auto eval = test::EvalBuilder(index, *job).status(EvalStatus::complete).index(index, index).build();
    eval.snapshot_index = {index};
    state.put(std::make_shared<const Evaluation>(eval));
  }
  Deployments::Step after(Duration time) {
    auto step = machine.advance(state, Instant(time), kStart + time);
    machine.agenda.close_batch()(true, Instant(time));
    return step;
  }

  JobPtr job = JobBuilder("web").group("web", 2).task("server").index(10, 10).share();
  NodePtr node = NodeBuilder(1).share();
  std::uint64_t index = 30;
  Deployment deployment;
  test::MemoryState state;
  Deployments machine;
};

void healthy(Allocation& alloc) { alloc.health.healthy = true; }
void failed(Allocation& alloc) {
  alloc.health.healthy = false;
  alloc.client_status = ClientStatus::failed;
}

}  // namespace

TEST_CASE("a deployment's job is evaluated when one of its allocations is healthy, once",
          "[leader][deployment]") {
  Watched w;
  CHECK(w.after(0s).evaluate.empty());
  w.put_alloc(0, healthy);
  CHECK(w.after(1s).evaluate == std::vector{w.deployment.id});
  w.evaluated();
  CHECK(w.after(5s).evaluate.empty());
}

TEST_CASE("what gets healthy within a second of the last time goes together", "[leader][deployment]") {
  Watched w;
  w.after(0s);
  w.put_alloc(0, healthy);
  CHECK(w.after(1s).evaluate.size() == 1);
  w.evaluated();
  w.put_alloc(1, healthy);
  CHECK(w.after(1200ms).evaluate.empty());
  CHECK(w.machine.next_deadline() == Instant(2s));
  CHECK(w.after(2s).evaluate.size() == 1);
}

TEST_CASE("a failed allocation may run again elsewhere", "[leader][deployment]") {
  Watched w;
  w.after(0s);
  w.put_alloc(0, failed);
  const auto step = w.after(1s);
  REQUIRE(step.reschedule.size() == 1);
  CHECK(step.reschedule.begin()->second.begin()->second.reschedule == true);
  CHECK(step.fail.empty());
}

TEST_CASE("an allocation that had failed when it joined is rescheduled, and does not fail the deployment",
          "[leader][deployment]") {
  Watched w;
  w.deployment.groups["web"].progress_deadline = GENERATE(Duration(10min), Duration());
  w.put();
  w.after(0s);
  w.put_alloc(0, [](Allocation& a) { a.client_status = ClientStatus::failed; });
  const auto step = w.after(2s);
  REQUIRE(step.reschedule.size() == 1);
  CHECK(step.reschedule.begin()->second.at({test::uuid(0xa0)}).reschedule == true);
  CHECK(step.fail.empty());
}

TEST_CASE("a deployment fails at once when nothing may run again, or without a deadline for progress",
          "[leader][deployment]") {
  Watched w;
  SECTION("no attempts") {
    w.job = JobBuilder("web")
                .group("web", 2)
                .task("server")
                .index(10, 10)
                .with([](Job& j) {
                  j.groups[0].reschedule_policy.emplace();
                  j.groups[0].reschedule_policy->attempts = 0;
                  j.groups[0].reschedule_policy->unlimited = false;
                })
                .share();
  }
  SECTION("no deadline") {
    w.deployment.groups["web"].progress_deadline = {};
    w.deployment.groups["web"].auto_revert = true;
    w.put();
  }
  w.after(0s);
  w.put_alloc(0, failed);
  const auto step = w.after(2s);
  REQUIRE(step.fail.size() == 1);
  CHECK(std::string(step.fail[0].why) == "Failed due to unhealthy allocations");
  CHECK(step.fail[0].revert == w.deployment.groups["web"].auto_revert);
}

TEST_CASE("a deployment fails when it has made no progress by its deadline", "[leader][deployment]") {
  Watched w;
  w.deployment.groups["web"].auto_revert = true;
  w.put();
  w.after(0s);
  CHECK(w.machine.next_deadline() == Instant(10min));
  CHECK(w.after(9min).fail.empty());
  const auto step = w.after(10min);
  REQUIRE(step.fail.size() == 1);
  CHECK(std::string(step.fail[0].why) == "Failed due to progress deadline");
  CHECK(step.fail[0].revert);
}

TEST_CASE("a deployment's deadline is not missed when a slow wall clock is corrected",
          "[leader][deployment]") {
  Watched w;
  CHECK(w.machine.advance(w.state, Instant(0s), kStart + -1h).fail.empty());
  CHECK(w.after(10min).fail.size() == 1);
}

TEST_CASE("a paused deployment has all the time it wants, and so has one that waits for a person",
          "[leader][deployment]") {
  Watched w;
  auto& group = w.deployment.groups["web"];
  SECTION("paused") { w.deployment.status = DeploymentStatus::paused; }
  SECTION("canaries that do well") {
    group.desired_canaries = 1;
    group.placed_canaries = {{test::uuid(0xa0)}};
    w.put_alloc(0, [](Allocation& a) { healthy(a), a.health.canary = true; });
    w.put_alloc(1, [](Allocation& a) { a.deployment_id = {}; });  // of the version before
    w.evaluated();
  }
  w.put();
  w.after(0s);
  CHECK(w.after(24h).fail.empty());
}

TEST_CASE("an unhealthy allocation fails the deployment at its deadline, however many others were healthy",
          "[leader][deployment]") {
  Watched w;
  w.deployment.groups["web"].healthy_allocs = 2;
  w.put();
  w.put_alloc(0, healthy);
  w.put_alloc(1, [](Allocation& a) { a.health.healthy = false; });
  CHECK(w.after(9min).fail.empty());
  CHECK(w.after(10min).fail.size() == 1);
}

TEST_CASE("a healthy canary that leaves after the deadline is replaced, and its successor is judged",
          "[leader][deployment]") {
  Watched w;
  auto& group = w.deployment.groups["web"];
  group.desired_canaries = 1;
  group.placed_canaries = {{test::uuid(0xa0)}, {test::uuid(0xa1)}};
  w.put();
  w.put_alloc(0, [](Allocation& a) {
    a.health.healthy = a.health.canary = true;
    a.desired_status = DesiredStatus::stop;
    a.client_status = ClientStatus::complete;
  });
  const auto put_successor = [&](std::optional<bool> is_healthy) {
    w.put_alloc(1, [&](Allocation& a) {
      a.create_time = kStart + 1h;
      a.health.canary = true;
      a.health.healthy = is_healthy;
    });
  };
  put_successor(std::nullopt);
  CHECK(w.after(69min).fail.empty());

  SECTION("healthy") {
    put_successor(true);
    CHECK(w.after(24h).fail.empty());
  }
  SECTION("unhealthy") {
    put_successor(false);
    CHECK(w.after(69min + 1s).fail.size() == 1);
  }
  SECTION("silent") { CHECK(w.after(70min).fail.size() == 1); }
}

TEST_CASE("canaries are promoted by themselves when all of them do well", "[leader][deployment]") {
  Watched w;
  auto& group = w.deployment.groups["web"];
  group.auto_promote = true;
  group.desired_canaries = 2;
  group.placed_canaries = {{test::uuid(0xa0)}, {test::uuid(0xa1)}};
  w.put();
  w.put_alloc(0, healthy);
  CHECK(w.after(0s).promote.empty());
  w.put_alloc(1, healthy);
  CHECK(w.after(2s).promote == std::vector{w.deployment.id});
}

TEST_CASE("the wait for an old allocation's end does not count for the progress deadline",
          "[leader][deployment]") {
  Watched w;
  const auto old = [&](ClientStatus status, Duration when) {
    w.put_alloc(2, [&](Allocation& alloc) {
      alloc.deployment_id = {};
      alloc.desired_status = DesiredStatus::stop;
      alloc.client_status = status;
      alloc.modify_time = kStart + when;
    });
  };
  old(ClientStatus::running, 0s);
  CHECK(w.after(30min).fail.empty());
  old(ClientStatus::complete, 35min);
  w.machine.rebuild(w.state);  // as a new leader
  CHECK(w.after(44min).fail.empty());
  CHECK(w.after(45min).fail.size() == 1);
}
