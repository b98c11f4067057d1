// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/usage/advice.h"
#include "core/usage/summary.h"

namespace {

using namespace std::chrono_literals;
using namespace core::usage;
using core::Instant;

const core::WallTime kUsageNow{1'790'000'123'456'789'000};

Fit fit_of(Size reserved, double cpu, double memory_mb, double seconds = 86400) {
  return {.reserved = reserved,
          .use = {seconds, cpu, cpu, memory_mb, memory_mb},
          .cpu_busy = cpu,
          .longest_seconds = seconds,
          .runs = 1};
}

}  // namespace

TEST_CASE("advice needs enough measurements, except after an OOM kill", "[usage]") {
  CHECK_FALSE(advise(fit_of({2000, 4096}, 10, 100, 600)));
  CHECK_FALSE(advise(fit_of({500, 256}, 300, 180)));
  const auto smaller = advise(fit_of({2000, 4096}, 10, 100)).value();
  CHECK(smaller.cpu == 50);
  CHECK(smaller.memory_mb == 160);
  auto killed = fit_of({100, 256}, 0, 0, 0);
  killed.use.oom_kills = 1;
  CHECK(advise(killed).value().memory_mb == 384);
  auto throttled = fit_of({100, 256}, 100, 180);
  throttled.use.throttled_seconds = 40000;
  CHECK(advise(throttled).value().cpu == 150);
}

TEST_CASE("a task that follows the advice gets no more", "[usage]") {
  for (const double cpu : {0.0, 7.0, 99.0, 640.0, 9000.0})
    for (const double memory : {0.5, 31.0, 250.0, 7000.0})
      for (const std::int64_t size : {10, 100, 256, 4096}) {
        auto fit = fit_of({size, size}, cpu, memory);
        const auto advice = advise(fit).value_or(Advice{});
        if (advice.cpu > 0) fit.reserved.cpu = advice.cpu;
        if (advice.memory_mb > 0) fit.reserved.memory_mb = advice.memory_mb;
        CHECK_FALSE(advise(fit));
      }
}

TEST_CASE("only the newest reservation is judged", "[usage]") {
  auto old = fit_of({100, 64}, 50, 60), fresh = fit_of({100, 128}, 50, 70);
  old.use.oom_kills = 4;
  fresh.index = 9;
  Fit sum = old;
  sum.add(fresh);
  sum.add(old);
  CHECK(sum.reserved.memory_mb == 128);
  CHECK(sum.use.oom_kills == 0);
}

TEST_CASE("all nodes answer in the same steps, from a tier that reaches back", "[usage]") {
  for (core::Duration ago = 1s; ago < 500h; ago += 97s) {
    const auto range = range_of(kUsageNow + -ago, kUsageNow);
    const auto again = range_of(range.from, range.to);
    if (again.from != range.from || again.step != range.step || (range.to - range.from) / range.step > 170 ||
        std::min<core::Duration>(ago, 336h) > kTiers[range.tier].kept)
      FAIL(core::format_duration(ago));
  }
  CHECK(range_of(parse_since("24h", kUsageNow).value(), kUsageNow).step == 10min);
  CHECK(parse_since("7d", kUsageNow).value() == kUsageNow + -168h);
  for (const auto* text : {"", "-1h", "0s", "yesterday", "2100-01-01T00:00:00Z"})
    CHECK_FALSE(parse_since(text, kUsageNow).ok());
}

TEST_CASE("the totals of a run are counted once", "[usage]") {
  Recorder recorder(2000);
  const Series adopted{"a1", "t"}, fresh{"a2", "t"}, brief{"a3", "t"};
  recorder.add(adopted, {.cpu_ns = 900'000'000'000, .oom_kills = 5}, Instant(0s), kUsageNow);
  recorder.add(adopted, {.cpu_ns = 901'000'000'000, .oom_kills = 6}, Instant(2s), kUsageNow);
  recorder.end(adopted, true, kUsageNow);
  recorder.add(fresh, {.age = 4s, .cpu_ns = 1'000'000'000, .memory_bytes = 3 << 20}, Instant(2s), kUsageNow);
  recorder.end(brief, true, kUsageNow);
  const auto samples = recorder.take();
  REQUIRE(samples.size() == 3);
  CHECK(samples[0].sums.use().cpu == 1000);
  CHECK(samples[0].sums.oom_kills == 1);
  CHECK(samples[1].sums.use().cpu == 500);
  CHECK(samples[1].sums.use().memory_mb == 3);
  CHECK(samples[2].sums.oom_kills == 1);
  CHECK(recorder.take().empty());
}

TEST_CASE("a node's impossible figures and points are noticed", "[usage]") {
  const auto range = empty_report(range_of(kUsageNow + -1h, kUsageNow));
  auto report = range;
  auto& points = report.tasks.emplace_back().points;
  points = {{range.from, {}}, {{range.from.at + range.step}, {}}};
  CHECK(is_plausible(report, range));
  points[1].use.cpu = -1;
  CHECK_FALSE(is_plausible(report, range));
  points[1] = points[0];
  CHECK_FALSE(is_plausible(report, range));
}

TEST_CASE("a node's small answer cannot take much memory", "[usage]") {
  std::string text = R"({"Tasks":[null)";
  CHECK(report_from_json(text + "]}").ok());
  for (int i = 0; i < 200'000; ++i) text += ",null";
  CHECK_FALSE(report_from_json(text + "]}").ok());
}
