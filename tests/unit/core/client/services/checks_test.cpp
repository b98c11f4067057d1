// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/checks.h"

#include <catch2/catch.hpp>

using namespace core;
using namespace core::client::services;

namespace {

// One script check of a service in Consul, which runs every two minutes.
struct Script {
  Outbox<Request> outbox;
  Checks checks{outbox};
  AllocState state;
  Instance instance;
  client::Now now;

  Script() {
    model::Allocation alloc;
    alloc.id = AllocId{"a1"};
    state.alloc = std::make_shared<const model::Allocation>(std::move(alloc));
    auto& check = instance.checks.emplace_back();
    check.id = "c1";
    check.as.type = "script";
    check.as.task_name = "db";
    check.as.interval = 2min;
  }
  void observe(std::set<std::string> running) {
    state.running = std::move(running);
    checks.set(state, {}, {instance}, now);
  }
  std::vector<Call<Request>> after(Duration time) {
    now.at = now.at + time;
    checks.wake(now);
    return outbox.take().started;
  }
};

}  // namespace

TEST_CASE("a script for Consul runs as soon as its task has started", "[services]") {
  Script script;
  script.observe({});
  CHECK(script.after(1s).empty());
  script.observe({"db"});
  const auto calls = script.after(0s);
  REQUIRE(calls.size() == 1);
  CHECK(std::holds_alternative<RunCheck>(calls[0].request));
}

TEST_CASE("a result that Consul refuses is sent again before the script's next turn", "[services]") {
  Script script;
  script.observe({"db"});
  const auto runs = script.after(0s);
  REQUIRE(runs.size() == 1);
  script.checks.on_reply({runs[0].id, Response(CheckOutcome{model::CheckStatus::success, 0, "ok"})},
                         script.now);
  const auto first = script.after(0s);
  REQUIRE(first.size() == 1);
  script.checks.on_reply({first[0].id, Error{Errc::not_found, "Unknown check"}}, script.now);
  const auto second = script.after(1s);
  REQUIRE(second.size() == 1);
  CHECK(std::get<CallConsul>(second[0].request).put == std::get<CallConsul>(first[0].request).put);
  script.checks.on_reply({second[0].id, Response(std::string())}, script.now);
  CHECK(script.after(1min).empty());
}

TEST_CASE("a script with a start period runs every second, and fails only at its end", "[services]") {
  Script script;
  script.instance.checks[0].as.start_period = 8s;
  script.state.running = {"db"};
  script.checks.set(script.state, {script.instance}, {}, script.now);
  const auto fail_after = [&](Duration time) {
    const auto runs = script.after(time);
    REQUIRE(runs.size() == 1);
    script.checks.on_reply({runs[0].id, Response(CheckOutcome{model::CheckStatus::failure, 0, "no"})},
                           script.now);
    return script.checks.results(AllocId{"a1"}).begin()->second.status;
  };
  CHECK(fail_after(5s) == model::CheckStatus::pending);
  CHECK(fail_after(1s) == model::CheckStatus::pending);
  CHECK_FALSE(script.checks.failed_start(AllocId{"a1"}));
  CHECK(fail_after(2s) == model::CheckStatus::failure);
  CHECK(script.checks.failed_start(AllocId{"a1"}));
  fail_after(1s);
  CHECK(script.after(1min).empty());
}

TEST_CASE("a script with a start period leaves its task alone at first, also after a restart", "[services]") {
  const auto [interval, period, delay] =
      GENERATE(table<Duration, Duration, Duration>({{30s, 90s, 5s}, {2s, 90s, 2s}, {30s, 3s, 3s}}));
  Script script;
  script.instance.checks[0].as.interval = interval;
  script.instance.checks[0].as.start_period = period;
  for (int start = 0; start < 2; ++start) {
    script.observe({});
    script.observe({"db"});
    CHECK(script.after(delay - 1ms).empty());
    const auto runs = script.after(1ms);
    REQUIRE(runs.size() == 1);
    script.checks.on_reply({runs[0].id, Response(CheckOutcome{model::CheckStatus::success, 0, ""})},
                           script.now);
    script.after(0s);  // the report to Consul
  }
}

TEST_CASE("a check that others wait for runs when Docker would run it", "[services]") {
  Script script;
  auto& meta = script.instance.meta = {{model::kStartPeriodMeta, "0s"}};
  auto& check = script.instance.checks[0].as;
  check.interval = 30s;
  check.start_period = 90s;
  std::vector<Duration> delays;
  SECTION("after its interval") { delays = {30s, 30s, 30s}; }
  SECTION("every 5 seconds of a start period, and at its end") {
    meta = {{model::kStartPeriodMeta, "12s"}, {model::kCheckIntervalMeta, "20s"}};
    delays = {5s, 5s, 2s, 20s};
  }
  SECTION("at the start_interval") {
    meta = {{model::kStartPeriodMeta, "4s"}, {model::kStartIntervalMeta, "2s"}};
    delays = {2s, 2s, 30s};
  }
  SECTION("at the times of the image, but not later than its deadline") {
    script.state.image_schedules["db"] = {.interval = 1h, .start_period = 6s, .start_interval = 3s};
    delays = {3s, 3s, 84s};
  }
  SECTION("but sooner if nobody waits") {
    meta.clear();
    delays = {5s, 1s, 1s};
  }
  script.state.running = {"db"};
  script.checks.set(script.state, {script.instance}, {}, script.now);
  for (const auto delay : delays) {
    CHECK_FALSE(script.checks.failed_start(AllocId{"a1"}));
    CHECK(script.after(delay - 1ms).empty());
    const auto runs = script.after(1ms);
    REQUIRE(runs.size() == 1);
    script.checks.on_reply({runs[0].id, Response(CheckOutcome{model::CheckStatus::failure, 0, ""})},
                           script.now);
  }
}

TEST_CASE("the check of a TCP route holds back the health, and ends when it has passed", "[services]") {
  Script script;
  script.instance.checks[0].implied = script.instance.checks[0].once = true;
  script.checks.set(script.state, {script.instance}, {}, script.now);
  for (const auto status : {model::CheckStatus::failure, model::CheckStatus::success}) {
    CHECK(!script.checks.all_pass(AllocId{"a1"}, 0));
    script.checks.on_reply({script.after(2min).at(0).id, Response(CheckOutcome{status, 0, ""})}, script.now);
  }
  CHECK(script.checks.all_pass(AllocId{"a1"}, 0));
  CHECK(!script.checks.all_pass(AllocId{"a1"}, 1));
  CHECK(script.after(2min).empty());
}
