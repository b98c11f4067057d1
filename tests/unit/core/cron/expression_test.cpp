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
    if (!c.expression.starts_with("@every")) CHECK(parsed.error().detail == c.why);
  }
}

TEST_CASE("an unknown time zone is refused", "[cron]") {
  CHECK(Zone::find("Europe/Pariss").error().detail == "unknown time zone \"Europe/Pariss\"");
  CHECK_FALSE(Zone::find("../../etc/passwd").ok());
  CHECK_FALSE(Zone::find("Local").ok());
}
