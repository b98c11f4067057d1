// SPDX-License-Identifier: MPL-2.0
#include "core/client/conditions/task_watch.h"

#include <catch2/catch.hpp>

namespace {

using namespace std::chrono_literals;
using core::client::TaskReading;

// How many conditions begin in five minutes, if `live` changes the reading every two seconds.
template <class Live>
int conditions_begun(TaskReading reading, Live live) {
  core::client::TaskWatch watch;
  int begun = 0;
  for (core::Instant now{}; now < core::Instant(5min); now = watch.next_deadline()) {
    for (const auto& change : watch.advance({reading}, now)) begun += change.condition.has_value();
    live(reading);
  }
  return begun;
}

}  // namespace

TEST_CASE("a batch task may use up its CPU limit", "[client][conditions]") {
  const auto spin = [](TaskReading& reading) { reading.throttled_ns += 1'500'000'000; };
  CHECK(conditions_begun({.task = {}}, spin) == 1);
  CHECK(conditions_begun({.task = {}, .batch = true}, spin) == 0);
}

TEST_CASE("a process that is stopped and continued in turn is not stuck", "[client][conditions]") {
  const TaskReading stopped{.task = {}, .stopped = core::client::StoppedProcess{7, "worker"}};
  CHECK(conditions_begun(stopped, [](TaskReading&) {}) == 1);
  CHECK(conditions_begun(stopped, [](TaskReading& reading) { ++reading.stopped->cpu_ns; }) == 0);
}

TEST_CASE("old OOM kills of an adopted task are no news", "[client][conditions]") {
  CHECK(conditions_begun({.task = {}, .oom_kills = 3}, [](TaskReading&) {}) == 1);
  CHECK(conditions_begun({.task = {}, .adopted = true, .oom_kills = 3}, [](TaskReading&) {}) == 0);
  CHECK(conditions_begun({.task = {}, .adopted = true}, [](TaskReading& reading) { ++reading.oom_kills; }) ==
        1);
}
