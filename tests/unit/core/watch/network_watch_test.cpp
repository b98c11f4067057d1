// SPDX-License-Identifier: MPL-2.0
#include "core/watch/network_watch.h"

#include <catch2/catch.hpp>

using namespace std::chrono_literals;

TEST_CASE("closed ports are a condition after two readings", "[watch]") {
  core::watch::NetworkWatch watch;
  core::model::Conditions all;
  core::Instant now;
  for (int reading = 0; reading < 2; ++reading) {
    CHECK(!watch.update(all, now));
    REQUIRE(watch.wants_firewall({80, 443}, now += 10s));
    CHECK(!watch.wants_firewall({80, 443}, now));
    watch.on_firewall({{80, "INPUT"}, {443, "INPUT"}}, now);
  }
  REQUIRE(watch.update(all, now));
  CHECK(all.at(0).subject == "80, 443");
  CHECK(all[0].severe);
  CHECK(!watch.update(all, now));
  CHECK(!watch.wants_firewall({}, now += 10s));
  CHECK(watch.update(all, now));
  CHECK(all.empty());
}

TEST_CASE("a resolver is dead while it answers no query", "[watch]") {
  core::watch::NetworkWatch watch;
  core::model::Conditions all;
  core::Instant now;
  for (const bool answered : {false, false, true, false, false, false}) {
    CHECK(!watch.update(all, now));
    watch.on_query(answered, "192.0.2.53", now += 10s);
  }
  REQUIRE(watch.update(all, now));
  SECTION("an answer ends it") { watch.on_query(true, "", now); }
  SECTION("so does a long time without queries") { now += 10min; }
  watch.update(all, now);
  CHECK(all.empty());
}
