// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/client/services/check_rules.h"
#include "tests/support/printers.h"

using namespace core::client::services;
using namespace std::chrono_literals;

namespace {

const core::Instant kStart{1h};
constexpr auto kGood = CheckStatus::success, kBad = CheckStatus::failure;

}  // namespace

TEST_CASE("a check is pending until its first result, unless the job says otherwise", "[services][check]") {
  core::model::ServiceCheck check;
  CHECK(Verdict(check).status() == CheckStatus::pending);
  check.initial_status = "passing";
  CHECK(Verdict(check).status() == kGood);
}

TEST_CASE("a status changes after as many results in a row as the check asks for", "[services][check]") {
  core::model::ServiceCheck check;
  check.success_before_passing = 2;
  check.failures_before_critical = 3;
  Verdict verdict(check);
  CHECK(verdict.on_result(kGood) == CheckStatus::pending);
  CHECK(verdict.on_result(kGood) == kGood);
  CHECK(verdict.on_result(kBad) == kGood);
  CHECK(verdict.on_result(kBad) == kGood);
  CHECK(verdict.on_result(kGood) == kGood);
  for (int i = 0; i < 2; ++i) CHECK(verdict.on_result(kBad) == kGood);
  CHECK(verdict.on_result(kBad) == kBad);
  CHECK(verdict.on_result(kGood) == kBad);
  CHECK(verdict.on_result(kGood) == kGood);
}

TEST_CASE("a task is restarted when its check was bad so often in a row", "[services][check]") {
  RestartClock clock({.limit = 3, .grace = 5s}, 10s, kStart);
  CHECK_FALSE(clock.on_result(kBad, kStart + 4s));  // within the grace
  CHECK_FALSE(clock.on_result(kBad, kStart + 10s));
  CHECK_FALSE(clock.on_result(kGood, kStart + 20s));
  CHECK_FALSE(clock.on_result(kBad, kStart + 30s));
  CHECK_FALSE(clock.on_result(CheckStatus::pending, kStart + 40s));
  CHECK(clock.on_result(kBad, kStart + 50s));
  CHECK_FALSE(clock.on_result(kBad, kStart + 51s));  // the new run has its grace
}

TEST_CASE("with a limit of one the first bad result restarts the task", "[services][check]") {
  RestartClock clock({.limit = 1, .grace = 0s}, 10s, kStart);
  CHECK(clock.on_result(kBad, kStart));
}

TEST_CASE("warnings restart a task unless they are ignored", "[services][check]") {
  const bool ignored = GENERATE(true, false);
  RestartClock clock({.limit = 1, .grace = 0s, .ignore_warnings = ignored}, 10s, kStart);
  CHECK(clock.on_result(CheckStatus::warning, kStart) == !ignored);
}

TEST_CASE("servers hear of a failure at once, and of a check that flaps for a day a few times",
          "[services][check]") {
  Damper damper(kGood);
  CHECK(!damper.on_result(kGood, kStart));
  CHECK(damper.on_result(kBad, kStart + 1s));
  CHECK(damper.on_result(kGood, kStart + 2s));
  int told = 0;
  for (int second = 3; second < 86'400; ++second)
    told += damper.on_result(second / 20 % 2 == 0 ? kGood : kBad, kStart + 1s * second);
  CHECK(told < 10);
  CHECK(damper.reported() == kBad);
  CHECK(!damper.on_result(kGood, kStart + 25h));
  CHECK(damper.on_result(kGood, kStart + 25h + 5min));
}
