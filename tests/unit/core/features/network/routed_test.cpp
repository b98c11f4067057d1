// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/features/network/client/names/listeners.h"
#include "core/features/network/client/names/routed_drains.h"
#include "tests/support/builders.h"

using namespace std::chrono_literals;

namespace {

core::model::AllocPtr routed_alloc(const std::function<void(core::model::TaskGroup&)>& change = {}) {
  auto job = test::JobBuilder("shop").group("db").task("t").build();
  auto& group = job.groups[0];
  group.networks.emplace_back().mode = core::model::NetworkMode::bridge;
  auto& service = group.services.emplace_back();
  service.port_label = "3306";
  service.tags = {"traefik.enable=true", "traefik.tcp.routers.a.rule=HostSNI(`*`)"};
  service.checks.emplace_back().type = core::model::CheckType::script;
  if (change) change(group);
  return test::AllocBuilder(std::make_shared<const core::model::Job>(job), test::NodeBuilder().share())
      .share();
}

}  // namespace

TEST_CASE("a port that is closed behind a passing script is a condition, but a slow start is none",
          "[names]") {
  const auto alloc = routed_alloc();
  core::client::names::ListenerWatch watch;
  core::Instant now;
  core::model::TaskStates tasks;
  tasks["t"].state = core::model::TaskStatus::running;
  const auto after = [&](core::Duration time, const core::client::names::Listeners& found) -> std::string {
    watch.see(alloc->id, alloc, tasks, now);
    REQUIRE(watch.take_due(now += time).size() == 1);
    const auto changes = watch.judge(alloc->id, found, now);
    return changes.empty() ? "" : changes[0].condition ? changes[0].condition->detail : "ended";
  };
  CHECK(after(2min, {}).empty());
  tasks["t"].checks.emplace_back().check = "healthcheck";
  CHECK(after(2min, {{}, {3306}}).empty());
  tasks["t"].checks[0].check = "listens";
  CHECK(after(5s, {{}, {3306}}).empty());
  CHECK_THAT(after(10s, {{}, {3306}}), Catch::Contains("loopback"));
  CHECK(after(2s, {{3306}}) == "ended");
  CHECK(after(2s, {}).empty());
  CHECK_THAT(after(15s, {}), Catch::Contains("nothing listens"));
}

TEST_CASE("a routed instance is drained also outside the cluster network", "[names]") {
  const auto alloc = routed_alloc();
  core::client::names::RoutedDrains drains;
  core::Instant now;
  drains.see(alloc->id, alloc, now);
  for (const bool busy : {true, true, false}) {
    REQUIRE(drains.take_due(now += 5s).size() == 1);
    CHECK(drains.is_drained(alloc->id, busy, now) == !busy);
  }
  CHECK(!drains.next_look());
  CHECK(!core::client::names::drains_for_ingress(
      *routed_alloc([](auto& group) { group.shutdown_delay = 0s; })));
  CHECK(!core::client::names::drains_for_ingress(
      *routed_alloc([](auto& group) { group.services[0].tags.clear(); })));
}
