// SPDX-License-Identifier: MPL-2.0
// How long an allocation may run, and what one says that was unknown to the servers.
#include <catch2/catch.hpp>

#include <algorithm>

#include "tests/unit/core/client/node.h"

using namespace test;
using core::model::ClientStatus;

namespace {

std::shared_ptr<core::model::Allocation> limited(const Node& node, Duration limit) {
  Spec spec;
  spec.job.type = "batch";
  spec.group().max_run_duration = limit;
  spec.group().tasks.push_back(make_task("cleanup"));
  spec.task(1).lifecycle = core::model::Lifecycle{"poststop", false};
  auto alloc = place(spec);
  alloc->create_time = node.now.wall;
  return alloc;
}

}  // namespace

TEST_CASE("an allocation that runs for too long fails and says why", "[client][limit]") {
  Node node;
  node.join();
  const auto alloc = limited(node, 60s);
  node.pass(20s);  // it waits for its node: that counts
  node.assign({alloc}, 20);
  node.start();
  node.run(39s);
  CHECK(!node.take<KillTask>());
  node.run(1s);
  const auto kill = node.take<KillTask>();
  REQUIRE(kill);
  CHECK(kill->task.task == "main");
  node.exit(143);
  const auto report = node.client.alloc({"a1"})->report();
  CHECK(report.client_status == ClientStatus::failed);
  CHECK(report.client_description == "allocation exceeded max_run_duration");
  CHECK(node.client.alloc({"a1"})->done());  // nothing cleans up after it
  CHECK(!node.take<StartTask>());

  SECTION("also to the next agent") {
    Node next(node.disk);
    next.join();
    CHECK(next.client.alloc({"a1"})->report().client_description == "allocation exceeded max_run_duration");
  }
}

TEST_CASE("the time goes on while no agent is there", "[client][limit]") {
  Node node;
  node.join();
  node.assign({limited(node, 60s)}, 20);
  node.start();
  auto left = node.disk;
  Node next(std::move(left));
  next.pass(2min);
  next.feed(Woke{});
  if (auto prepare = next.take<PrepareAlloc>())
    next.feed(AllocPrepared{prepare->alloc->id, core::ok_status()});
  const auto attach = next.take<AttachTask>();
  REQUIRE(attach);
  next.feed(TaskAttached{attach->task, attach->run, attach->handle});
  CHECK(next.take<KillTask>());
}

TEST_CASE("one that reaches its node too late starts no task", "[client][limit]") {
  Node node;
  node.join();
  const auto alloc = limited(node, 60s);
  node.pass(61s);
  node.assign({alloc}, 20);
  node.feed(AllocPrepared{alloc->id, core::ok_status()});
  CHECK(!node.take<StartTask>());
  CHECK(node.client.alloc({"a1"})->report().client_description == "allocation exceeded max_run_duration");
}

TEST_CASE("one that ends in time is left alone", "[client][limit]") {
  Node node;
  node.join();
  node.assign({limited(node, 60s)}, 20);
  node.start();
  node.exit(0);
  node.start("cleanup");
  node.exit(0, "cleanup");
  node.run(2min);
  CHECK(node.client.alloc({"a1"})->report().client_status == ClientStatus::complete);
}

TEST_CASE("who was unknown to the servers tells them how it does", "[client][disconnect]") {
  Node node;
  node.join();
  node.assign({place(Spec{})}, 20);
  node.start();
  node.run(1s);
  while (node.take<Report>()) node.feed(ReportAccepted{});
  auto unknown = place(Spec{}, "a1", 21);
  unknown->client_status = ClientStatus::unknown;
  node.assign({unknown}, 21);
  node.run(1s);
  const auto report = node.take<Report>();
  REQUIRE(report);
  CHECK(report->updates.at(0).client_status == ClientStatus::running);
  CHECK(node.events().back() == "Reconnected");
  CHECK(!node.take<KillTask>());
}

TEST_CASE("a disconnect block stops tasks as the older key does", "[client][disconnect]") {
  Spec spec;
  spec.group().disconnect =
      core::model::Disconnect{.lost_after = {}, .stop_on_client_after = 60s, .replace = {}, .reconcile = {}};
  Node node;
  node.join();
  node.assign({place(spec)}, 20);
  node.start();
  node.run(59s);
  CHECK(!node.take<KillTask>());
  node.run(1s);
  CHECK(node.take<KillTask>());
}
