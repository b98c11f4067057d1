// SPDX-License-Identifier: MPL-2.0
#include "cli/moment.h"

#include <catch2/catch.hpp>

using namespace std::chrono_literals;

// In whatever zone the test runs.
TEST_CASE("moments are indexes, times of the local clock, or durations", "[cli][history]") {
  const auto now = core::parse_rfc3339("2026-07-15T12:00:00Z").value();
  const auto meant = [&](const std::string& typed) {
    return core::parse_rfc3339(cli::api_moment(typed, now).value()).value();
  };
  CHECK(cli::api_moment("4711", now).value() == "4711");
  CHECK(cli::api_moment("0", now).value() == "0");
  CHECK(meant("2026-07-15T14:00:00+02:00") == now);
  CHECK(meant("now") == now);
  CHECK(meant("90m") == now + -90min);
  CHECK(meant(cli::local_time(now + -50h)) == now + -50h);
  CHECK(meant(cli::local_time(now + -61s).substr(11)) == now + -61s);
  CHECK(meant(cli::local_time(now + 1min).substr(11, 5)) == now + (1min - 24h));
  CHECK(cli::local_time(meant("2026-07-01")) == "2026-07-01 00:00:00");
  for (const auto* wrong : {"", "noon", "25:00", "14:05 pm", "-5m", "2026-02-30", "9999-01-01"}) {
    CAPTURE(wrong);
    CHECK_FALSE(cli::api_moment(wrong, now).ok());
  }
}
