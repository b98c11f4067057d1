// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "agent/client/usage/use_history.h"

using agent::client::UseHistory;
using namespace std::chrono_literals;

namespace {

const core::AllocId kWatched{"a1"};
constexpr std::uint64_t kCpuSecond = 1'000'000'000;

void note_use(UseHistory& history, core::Duration at, std::uint64_t cpu_seconds) {
  history.begin(core::Instant{} + at);
  history.add({kWatched, "main"}, cpu_seconds * kCpuSecond, 4096);
}

}  // namespace

TEST_CASE("the history of use has the processors between two rounds, but not across a restart") {
  UseHistory history;
  note_use(history, 0s, 100);
  note_use(history, 30s, 115);
  note_use(history, 60s, 2);
  note_use(history, 90s, 62);
  const auto points = history.of(kWatched).at("main");
  REQUIRE(points.size() == 4);
  CHECK(!points[0].processors);
  CHECK(points[1].processors.value_or(0) == Approx(0.5));
  CHECK(!points[2].processors);
  CHECK(points[3].processors.value_or(0) == Approx(2));
  CHECK(points[3].rss_bytes == 4096);
  CHECK(history.of(core::AllocId{"a0"}).empty());
}

TEST_CASE("the history of use keeps an hour, also of a task that has ended") {
  UseHistory history;
  std::uint64_t second = 0;
  for (; second <= 7200; ++second)
    if (history.due(core::Instant{} + std::chrono::seconds(second)))
      note_use(history, std::chrono::seconds(second), second);
  const auto points = history.of(kWatched).at("main");
  CHECK(points.size() == 121);
  CHECK(points.front().at == core::Instant{} + 1h);
  history.begin(core::Instant{} + 3h);
  CHECK(history.of(kWatched).at("main").size() == 1);
  history.begin(core::Instant{} + 3h + 1s);
  CHECK(history.of(kWatched).empty());
}
