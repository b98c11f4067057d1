// SPDX-License-Identifier: MPL-2.0
#include "core/cron/zone.h"

#include <catch2/catch.hpp>

using core::cron::Zone;
using std::chrono::hours;

namespace {

core::WallTime unix_time(std::int64_t seconds) { return {seconds * 1'000'000'000}; }

}  // namespace

TEST_CASE("summer time goes on after the last change that a zone's file lists", "[cron]") {
  const auto paris = Zone::find("Europe/Paris");
  REQUIRE(paris.ok());
  const auto winter = paris->at(unix_time(2'524'608'000));  // 2050-01-01
  CHECK(winter.offset == hours(1));
  CHECK(winter.end == unix_time(2'531'955'600));  // 2050-03-27 01:00 UTC
  CHECK(paris->at(winter.end).offset == hours(2));
}

TEST_CASE("the name of a zone is no path", "[cron]") {
  for (const char* name : {"Europe/Nowhere", "/usr/share/zoneinfo/UTC", "../zoneinfo/UTC", "file:UTC"}) {
    CAPTURE(name);
    CHECK_FALSE(Zone::find(name).ok());
  }
}
