// SPDX-License-Identifier: MPL-2.0
// What the agent, the servers or the machine ended is not the task's own end.
#include <catch2/catch.hpp>

#include "core/model/alloc/task_end.h"
#include "core/model/job/properties.h"
#include "tests/unit/core/client/node.h"

using namespace test;
using core::model::ClientStatus;
using core::model::DesiredStatus;
using core::model::TaskStatus;

namespace {

Spec once() {  // batch work that may not be tried again
  Spec spec;
  spec.job.type = "batch";
  spec.group().restart_policy = policy(0, 1min, 1s, "fail");
  return spec;
}

Node running(const Spec& spec) {
  Node node;
  node.join();
  node.assign({place(spec)}, 20);
  node.start();
  return node;
}

void interrupt(Node& node, int code) {
  const auto run = node.client.alloc({"a1"})->task("main")->record().run;
  node.feed(
      TaskExited{{{"a1"}, "main"}, run, ExitResult{code, code > 128 ? code - 128 : 0, false, "", true}});
}

std::shared_ptr<core::model::Allocation> told(const Spec& spec, std::uint64_t index, DesiredStatus desired) {
  auto alloc = place(spec, "a1", index);
  alloc->desired_status = desired;
  return alloc;
}

}  // namespace

TEST_CASE("a task that its machine interrupted runs again without using up an attempt", "[client]") {
  auto node = running(once());
  interrupt(node, GENERATE(143, 0));
  CHECK(node.state().state == TaskStatus::pending);
  CHECK(node.client.alloc({"a1"})->task("main")->record().attempts == 0);

  SECTION("a while later, if the machine is still there") {
    node.run(4s);
    CHECK(!node.take<StartTask>());
    node.run(3s);
    CHECK(node.take<StartTask>());
  }
  SECTION("by the agent that comes after, when the servers still want it here") {
    Node next(node.disk);
    next.feed(Woke{});
    next.feed(AllocPrepared{{"a1"}, core::ok_status()});
    CHECK(!next.take<StartTask>());
    next.assign({place(once())}, 20);
    CHECK(next.take<StartTask>());
  }
}

TEST_CASE("an interruption that no agent saw is made good when the servers confirm the allocation",
          "[client]") {
  Node node(running(once()).disk);
  node.feed(Woke{});
  node.feed(AllocPrepared{{"a1"}, core::ok_status()});
  REQUIRE(node.take<AttachTask>());
  interrupt(node, 143);
  CHECK(!node.take<StartTask>());
  node.assign({place(once())}, 20);
  CHECK(node.take<StartTask>());
}

TEST_CASE("what a drain stops was interrupted, unless it was done before it heard of it", "[client]") {
  auto spec = once();
  spec.task().shutdown_delay = 5s;
  auto node = running(spec);
  node.assign({told(spec, 30, DesiredStatus::stop)}, 30);
  const bool in_time = GENERATE(true, false);
  if (!in_time) node.run(5s);
  CHECK(node.take<KillTask>().has_value() == !in_time);
  node.exit(0);
  const auto report = node.client.alloc({"a1"})->report();
  CHECK(report.client_status == ClientStatus::complete);
  CHECK(core::model::interrupted(report.task_states) == !in_time);
}

TEST_CASE("what the servers stopped and want again runs again", "[client]") {
  const Spec spec;
  auto node = running(spec);
  node.assign({told(spec, 30, DesiredStatus::stop)}, 30);
  REQUIRE(node.take<KillTask>());
  const auto run = node.client.alloc({"a1"})->task("main")->record().run;

  SECTION("when it is over") {
    node.exit(0);
    while (node.take<Report>()) {
      node.feed(ReportAccepted{});
      node.run(1s);
    }
    node.assign({told(spec, 40, DesiredStatus::run)}, 40);
  }
  SECTION("when it was not over yet") {
    node.assign({told(spec, 40, DesiredStatus::run)}, 40);
    CHECK(!node.take<PrepareAlloc>());
    node.exit(0);
  }
  SECTION("when they had forgotten it, and its directories go") {
    node.feed(Assigned{Index{35}, {}});
    node.exit(0);
    REQUIRE(node.take<RemoveAlloc>());
    node.assign({told(spec, 40, DesiredStatus::run)}, 40);
    CHECK(!node.take<PrepareAlloc>());
    node.feed(AllocRemoved{{"a1"}, core::ok_status()});
  }
  REQUIRE(node.take<PrepareAlloc>());
  node.feed(AllocPrepared{{"a1"}, core::ok_status()});
  const auto start = node.take<StartTask>();
  REQUIRE(start);
  CHECK(start->run > run);
  CHECK(node.events() == std::vector<std::string>{"Received"});
}

TEST_CASE("servers that take for running what is over are told again", "[client]") {
  auto node = running(once());
  REQUIRE(node.take<Report>());
  node.feed(ReportAccepted{});
  node.exit(0);
  node.run(1s);
  REQUIRE(node.take<Report>()->updates[0].client_status == ClientStatus::complete);
  node.feed(ReportAccepted{});
  auto believed = told(once(), 40, DesiredStatus::run);
  believed->client_status = ClientStatus::running;
  node.assign({believed}, 40);
  node.run(1s);
  const auto report = node.take<Report>();
  REQUIRE(report);
  CHECK(report->updates[0].client_status == ClientStatus::complete);
}

TEST_CASE("a node that registers again asks what the servers know of its allocations", "[client]") {
  auto node = running(Spec{});
  node.feed(HeartbeatFailed{{core::Errc::not_found, "node not found"}});
  node.feed(Registered{10s, "c1"});
  const auto fetch = node.take<Fetch>();
  REQUIRE(fetch);
  CHECK(fetch->allocs == std::vector<AllocId>{{"a1"}});
  node.feed(Fetched{{place(Spec{})}});
  node.run(1min);
  CHECK(!node.take<Fetch>());
  CHECK(node.state().state == TaskStatus::running);
}

TEST_CASE("no task starts again in an allocation whose network could not be set up again", "[client]") {
  Node node(running({}).disk);
  node.feed(Woke{});
  node.feed(AllocPrepared{{"a1"}, core::Error{core::Errc::io, "no network"}});
  node.assign({place({})}, 20);
  const auto attach = node.take<AttachTask>();
  REQUIRE(attach);
  SECTION("after a reboot") { node.feed(TaskLost{attach->task, attach->run, {}}); }
  SECTION("after a shutdown") { interrupt(node, 143); }
  SECTION("a task that still runs goes on until it ends") {
    node.feed(TaskAttached{attach->task, attach->run, attach->handle});
    CHECK(node.state().state == TaskStatus::running);
    node.exit(1);
  }
  node.run(1min);
  CHECK_FALSE(node.take<StartTask>());
  CHECK(node.client.alloc({"a1"})->status() == ClientStatus::failed);
  CHECK_THAT(node.state().events.back().display_message, Catch::Contains("no network"));
}

TEST_CASE("the task of compose run fails when its machine interrupts it", "[client]") {
  auto spec = once();
  spec.job.meta[core::model::kOneOffMeta] = "main";
  Node node(running(spec).disk);
  node.join();
  node.feed(AllocPrepared{{"a1"}, core::ok_status()});
  node.assign({place(spec)}, 20);
  SECTION("by a power failure") { node.feed(TaskLost{{{"a1"}, "main"}, 1, {}}); }
  SECTION("by a shutdown") { interrupt(node, GENERATE(143, 0)); }
  node.run(1min);
  CHECK_FALSE(node.take<StartTask>());
  CHECK(node.state().failed);
  CHECK(cause_of(node.state().events.back()) == core::model::EventCause::interruption);
}
