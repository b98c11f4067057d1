// SPDX-License-Identifier: MPL-2.0
// Leases, and starts after a pause or a restart of the agent.
#include <catch2/catch.hpp>

#include "core/client/lease/watchdog.h"
#include "core/model/alloc/stopping/stop_time.h"
#include "tests/support/host_volume_scene.h"
#include "tests/unit/core/client/node.h"

using namespace test;

namespace {

const TaskId kLeasedMain{{"a1"}, "main"};

Spec leased_for(Duration after) {
  Spec spec;
  spec.group().stop_after_client_disconnect = after;
  spec.task().kill_timeout = 4s;
  return spec;
}

// Its task is being started.
Node about_to_launch(const Spec& spec) {
  Node node;
  node.join();
  node.assign({place(spec)}, 20);
  node.feed(AllocPrepared{{"a1"}, core::ok_status()});
  node.sent.clear();
  return node;
}

bool launches(const Node& node) { return node.client.may_launch(kLeasedMain, node.now); }

}  // namespace

TEST_CASE("a lease counts from when the heartbeat was sent", "[client][lease]") {
  auto node = about_to_launch(leased_for(60s));
  node.start();
  node.run(10s);
  const auto sent = node.now.at;
  node.run(3s);
  const auto leases = node.client.step(HeartbeatAnswered{10s}, node.now).leases;
  REQUIRE(leases.size() == 1);
  CHECK((leases[0].lease == Lease{sent + 60s + 500ms, 4s}));
}

TEST_CASE("an agent renews no lease before a server has answered it", "[client][lease]") {
  auto first = about_to_launch(leased_for(60s));
  first.start();
  Node next(first.disk);
  CHECK(next.client.step(Woke{}, next.now).leases.empty());
  CHECK(next.client.step(Registered{10s, "c1"}, next.now).leases.size() == 1);
}

TEST_CASE("the time for which the machine was suspended counts", "[client][lease]") {
  auto node = about_to_launch(leased_for(60s));
  node.start();
  node.now.suspended = 61s;
  node.feed(Woke{});
  CHECK(node.take<KillTask>());
}

TEST_CASE("a sidecar's lease leaves time for the tasks that are stopped before it", "[client][lease]") {
  auto spec = leased_for(60s);
  spec.group().shutdown_delay = 2s;
  spec.task().shutdown_delay = 1s;
  spec.group().tasks.push_back(make_task("proxy"));
  spec.task(1).lifecycle = core::model::Lifecycle{"prestart", true};
  spec.task(1).kill_timeout = 5s;
  CHECK(core::model::signal_delay(spec.group(), spec.task(0)) == 3s);
  CHECK(core::model::signal_delay(spec.group(), spec.task(1)) == 7s);
  CHECK(core::model::stop_time(spec.group()) == 12s);
}

TEST_CASE("the lease of a volume binds its tasks, and the earlier of two leases counts", "[client][lease]") {
  auto spec = leased_for(60s);
  spec.group().volumes["data"] = host_volume_command();
  auto node = about_to_launch(spec);
  const auto lease_until = [&](std::optional<Instant> ends) {
    return node.client.step(VolumeLeases{{{{"default", "data"}, {ends}}}}, node.now).leases;
  };
  CHECK(lease_until(std::nullopt).empty());
  CHECK_FALSE(launches(node));
  CHECK((lease_until(node.now.at + 30s).at(0).lease == Lease{node.now.at + 30s, 2s}));
  CHECK(launches(node));
  CHECK(lease_until(node.now.at + 90s).at(0).lease->grace == 4s);
}

TEST_CASE("a stop gives a task no time beyond its lease", "[client][lease]") {
  const Instant now(100s);
  CHECK(ending_early(Lease{now + 10s, 2s}, now, 60s).grace == 12s);
  CHECK(ending_early(Lease{now + 10s, 2s}, now, 5s).grace == 5s);
  CHECK(ending_early(std::nullopt, now, 60s).grace == 60s);
}

TEST_CASE("a lease that has run out signals, then kills, and is not renewed", "[client][lease]") {
  using Output = LeaseWatchdog::Output;
  const Instant ends(10s);
  LeaseWatchdog watchdog;
  CHECK(watchdog.step(LeaseWatchdog::Renewed{Lease{ends, 4s}}, {}) == Output::nothing);
  CHECK(watchdog.step(LeaseWatchdog::Woke{}, ends - 1ms) == Output::nothing);
  SECTION("on time") {
    CHECK(watchdog.step(LeaseWatchdog::Woke{}, ends) == Output::signal);
    CHECK(watchdog.step(LeaseWatchdog::Renewed{Lease{ends + 60s, 4s}}, ends) == Output::nothing);
    CHECK(watchdog.step(LeaseWatchdog::Woke{}, ends + 4s) == Output::kill);
  }
  SECTION("after a suspension") { CHECK(watchdog.step(LeaseWatchdog::Woke{}, ends + 1h) == Output::kill); }
  SECTION("unless it was taken back") {
    CHECK(watchdog.step(LeaseWatchdog::Renewed{}, ends - 1ms) == Output::nothing);
    CHECK(watchdog.step(LeaseWatchdog::Woke{}, ends + 1h) == Output::nothing);
  }
}

TEST_CASE("an agent that was paused launches only what the servers confirm afterwards", "[client][lease]") {
  auto node = about_to_launch(Spec{});
  CHECK(launches(node));
  node.pass(30s);
  CHECK(!launches(node));
  node.feed(Assigned{Index{20}, {{AllocId{"a1"}, Index{10}}}});  // it waited in the socket
  CHECK(!launches(node));
  REQUIRE(node.take<Heartbeat>());
  node.feed(HeartbeatAnswered{10s});
  CHECK(!launches(node));
  REQUIRE(node.take<Fetch>());
  auto alloc = place(Spec{});
  const bool given_away = GENERATE(false, true);
  if (given_away) {
    alloc->alloc_modify_index = Index{30};
    alloc->desired_status = core::model::DesiredStatus::stop;
  }
  node.feed(Fetched{{alloc}});
  CHECK(launches(node) == !given_away);
}

TEST_CASE("without servers only ordinary tasks that have run here start after a pause", "[client][lease]") {
  const bool leased = GENERATE(false, true), has_run = GENERATE(false, true);
  auto node = about_to_launch(leased ? leased_for(1h) : Spec{});
  if (has_run) {
    node.start();
    node.exit(1);
  }
  node.pass(30s);
  node.feed(Woke{});
  node.run(9s);
  CHECK(!launches(node));
  node.run(1s);
  CHECK(launches(node) == (has_run && !leased));
}

TEST_CASE("a node that only lacks servers does not wait for them", "[client][lease]") {
  auto node = about_to_launch(Spec{});
  node.run(10min);
  CHECK(launches(node));
}

TEST_CASE("an agent that starts again launches a new allocation when it is listed", "[client][lease]") {
  Node node(about_to_launch(Spec{}).disk);
  node.run(1min);
  CHECK(!launches(node));
  node.join();
  node.assign({place(Spec{})}, 20);
  CHECK(launches(node));
}
