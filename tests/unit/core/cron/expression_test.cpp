// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include <string>

#include "core/cron/expression.h"
#include "tests/support/printers.h"
#include "tests/unit/core/cron/cases.h"

using namespace core;
using cron::Expression;
using cron::Zone;

namespace {

WallTime at(std::string_view text) { return parse_rfc3339(text).value(); }

}  // namespace

TEST_CASE("an expression names the moments at which clocks show what it says", "[cron]") {
  for (const auto& c : test::kCronCases) {
    CAPTURE(c.expression, c.start, c.zone);
    const auto expression = Expression::parse(c.expression).value();
    const auto zone = Zone::find(c.zone).value();
    auto time = at(c.start);
    for (std::size_t i = 0; i < 3; ++i) {
      const auto next = expression.next(time, zone);
      REQUIRE(next.has_value() == (i < c.next.size()));
      if (!next) break;
      CHECK(format_rfc3339(*next) == format_rfc3339(at(c.next[i])));
      time = *next;
    }
  }
}

TEST_CASE("hours that no day has are not looked for on every day until 2100", "[cron]") {
  const auto never = Expression::parse("0 22-2 * * *").value();
  int found = 0;
  for (int i = 0; i < 100'000; ++i)
    found += never.next(at("2021-05-17T08:09:10Z"), Zone()).has_value() ? 1 : 0;
  CHECK(found == 0);  // takes hours otherwise
}

TEST_CASE("an expression that makes no sense is refused with its field", "[cron]") {
  for (const auto& c : test::kBadCron) {
    CAPTURE(c.expression);
    const auto parsed = Expression::parse(c.expression);
    REQUIRE_FALSE(parsed.ok());
    CHECK(parsed.error().detail == c.why);
  }
}

TEST_CASE("an unknown time zone is refused", "[cron]") {
  CHECK(Zone::find("Europe/Pariss").error().detail == "unknown time zone \"Europe/Pariss\"");
  CHECK_FALSE(Zone::find("../../etc/passwd").ok());
  CHECK_FALSE(Zone::find("Local").ok());
}

TEST_CASE("@every names the multiples of its duration since 1970, whatever the zone", "[cron]") {
  const auto zone = Zone::find(GENERATE("UTC", "Asia/Kathmandu")).value();
  const auto next = [&](const char* expression, const char* after) {
    const auto found = Expression::parse(expression).value().next(at(after), zone);
    return found ? format_rfc3339(*found) : "none";
  };
  CHECK(next("@every 7h", "1970-01-01T15:00:00Z") == "1970-01-01T21:00:00Z");
  CHECK(next("@every 7h", "1970-01-01T21:00:00Z") == "1970-01-02T04:00:00Z");
  CHECK(next("@every 1m30s", "2021-05-17T08:09:10Z") == "2021-05-17T08:10:30Z");
  CHECK(next("@every 90s", "2021-05-17T08:10:29.999Z") == "2021-05-17T08:10:30Z");
  CHECK(next(" @every  1s ", "2021-05-17T08:09:10.5Z") == "2021-05-17T08:09:11Z");
  CHECK(next("@every 1h", "2099-12-31T23:00:00Z") == "none");
  CHECK(next("@every 2500000h", "2021-05-17T08:09:10Z") == "none");
}

TEST_CASE("@every needs one duration of whole seconds", "[cron]") {
  for (const auto* text : {"@every", "@every 5", "@every day", "@every 1h 30m"})
    CHECK(Expression::parse(text).error().detail == "@every needs one duration, like 90s or 1h30m");
  for (const auto* text : {"@every 0s", "@every -5s", "@every 999ms", "@every 1.5s"})
    CHECK(Expression::parse(text).error().detail ==
          "the duration of @every must be a whole number of seconds, at least 1");
}
