// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/reading.h"

#include <catch2/catch.hpp>

#include <vector>

using core::Duration;
using core::Errc;
using core::Index;
using core::Instant;
using core::ServerId;
using core::server::Leadership;
using core::server::Query;
using core::server::Reading;
using core::server::Ticket;
using namespace std::chrono_literals;

namespace {

const ServerId kSelf{"self"}, kOther{"other"};
const Leadership kLeads{.leader = &kSelf, .leads = true};
const Leadership kAlone{.leader = &kSelf, .leads = true, .alone = true};
const Leadership kElected{.leader = &kSelf, .about_to_lead = true};
const Leadership kFollows{.leader = &kOther};
const Leadership kLeaderless{};

constexpr Instant kStart{1000s};
constexpr Duration kWait = 16s;

Query blocking(std::uint64_t min_index) {
  Query query;
  query.min_index = min_index;
  query.wait = kWait;
  return query;
}
Query stale(Query query = {}) {
  query.stale = true;
  return query;
}

template <class Move>
bool is(const Reading::Move& move) {
  return std::holds_alternative<Move>(move);
}
bool watches(const Reading::Move& move) {
  REQUIRE(is<Reading::Read>(move));
  return std::get<Reading::Read>(move).watch_until.has_value();
}
Errc error_of(const Reading::Move& move) {
  REQUIRE(is<Reading::GiveUp>(move));
  return std::get<Reading::GiveUp>(move).error.code;
}

}  // namespace

TEST_CASE("a stale query is read at once, whoever leads", "[server]") {
  Reading reading{core::Rng(1)};
  const auto* seen = GENERATE(&kLeaderless, &kFollows, &kLeads);
  CHECK_FALSE(watches(reading.ask(1, stale(), *seen, kStart)));
  CHECK(is<Reading::Finish>(reading.read(1, Index{5}, kStart)));
}

TEST_CASE("any other query first confirms that this server is up to date", "[server]") {
  Reading reading{core::Rng(1)};
  const auto* seen = GENERATE(&kFollows, &kLeads);
  REQUIRE(is<Reading::Confirm>(reading.ask(1, {}, *seen, kStart)));
  CHECK_FALSE(watches(reading.confirmed(1, core::ok_status(), kStart)));
}

TEST_CASE("a leader that is the only voter need not confirm anything", "[server]") {
  Reading reading{core::Rng(1)};
  CHECK(is<Reading::Read>(reading.ask(1, {}, kAlone, kStart)));
  CHECK(is<Reading::Finish>(reading.confirm(2, kAlone, kStart)));
}

TEST_CASE("the only voter first applies what a server without a vote may have shown already", "[server]") {
  Reading reading{core::Rng(1)};
  auto seen = kAlone;
  seen.applying = true;
  CHECK(is<Reading::Confirm>(reading.ask(1, {}, seen, kStart)));
}

TEST_CASE("a query waits for a leader, and is confirmed as soon as there is one", "[server]") {
  Reading reading{core::Rng(1)};
  const auto* seen = GENERATE(&kLeaderless, &kElected);
  REQUIRE(is<Reading::Wait>(reading.ask(1, {}, *seen, kStart)));
  CHECK_FALSE(reading.take_due(*seen, kStart + 1s).has_value());
  reading.leader_changed(*seen, kStart + 1s);
  CHECK_FALSE(reading.take_due(*seen, kStart + 1s).has_value());
  reading.leader_changed(kFollows, kStart + 1s);
  const auto due = reading.take_due(kFollows, kStart + 1s);
  REQUIRE(due.has_value());
  CHECK(due->ticket == 1);
  CHECK(is<Reading::Confirm>(due->move));
  CHECK_FALSE(reading.next_wake().has_value());
}

TEST_CASE("without a leader a query fails after five seconds", "[server]") {
  Reading reading{core::Rng(1)};
  REQUIRE(is<Reading::Wait>(reading.ask(1, {}, kLeaderless, kStart)));
  REQUIRE(reading.next_wake() == kStart + 5s);
  CHECK(error_of(reading.take_due(kLeaderless, kStart + 5s)->move) == Errc::no_leader);
  CHECK_FALSE(reading.next_wake().has_value());
}

TEST_CASE("a leader that cannot confirm its leadership is asked again", "[server]") {
  Reading reading{core::Rng(1)};
  const auto code = GENERATE(Errc::no_leader, Errc::timeout);
  REQUIRE(is<Reading::Confirm>(reading.ask(1, {}, kFollows, kStart)));
  REQUIRE(is<Reading::Wait>(reading.confirmed(1, core::Error{code, "why"}, kStart)));
  CHECK(is<Reading::Confirm>(reading.take_due(kFollows, *reading.next_wake())->move));
  CHECK(error_of(reading.confirmed(1, core::Error{code, "why"}, kStart + 5s)) == Errc::no_leader);
}

TEST_CASE("other errors of a barrier are the query's answer", "[server]") {
  Reading reading{core::Rng(1)};
  REQUIRE(is<Reading::Confirm>(reading.confirm(1, kFollows, kStart)));
  CHECK(error_of(reading.confirmed(1, core::Error{Errc::busy, "why"}, kStart)) == Errc::busy);
}

TEST_CASE("a blocking query is answered at once if there is news", "[server]") {
  Reading reading{core::Rng(1)};
  CHECK(watches(reading.ask(1, stale(blocking(5)), kFollows, kStart)));
  CHECK(is<Reading::Finish>(reading.read(1, Index{6}, kStart)));
}

TEST_CASE("a blocking query is read again after each change, until its index has grown", "[server]") {
  Reading reading{core::Rng(1)};
  CHECK(watches(reading.ask(1, stale(blocking(5)), kFollows, kStart)));
  CHECK(is<Reading::Wait>(reading.read(1, Index{5}, kStart)));
  CHECK(watches(reading.woken(1, kStart + 1s)));
  CHECK(is<Reading::Wait>(reading.read(1, Index{5}, kStart + 1s)));  // something else changed
  CHECK(watches(reading.woken(1, kStart + 2s)));
  CHECK(is<Reading::Finish>(reading.read(1, Index{7}, kStart + 2s)));
}

TEST_CASE("a change during a read is not missed", "[server]") {
  Reading reading{core::Rng(1)};
  CHECK(watches(reading.ask(1, stale(blocking(5)), kFollows, kStart)));
  CHECK(is<Reading::Wait>(reading.woken(1, kStart)));
  CHECK(watches(reading.read(1, Index{5}, kStart)));
}

TEST_CASE("when its time is up, a blocking query is read once more and answered", "[server]") {
  Reading reading{core::Rng(1)};
  const auto move = reading.ask(1, stale(blocking(5)), kFollows, kStart);
  REQUIRE(watches(move));
  const auto until = *std::get<Reading::Read>(move).watch_until;
  CHECK(until >= kStart + kWait);
  CHECK(until <= kStart + kWait + kWait / 16);
  CHECK(is<Reading::Wait>(reading.read(1, Index{5}, kStart)));
  CHECK_FALSE(watches(reading.woken(1, until)));
  CHECK(is<Reading::Finish>(reading.read(1, Index{5}, until)));
}

TEST_CASE("a blocking query waits for five minutes by default and at most", "[server]") {
  Reading reading{core::Rng(1)};
  auto query = stale(blocking(5));
  query.wait = GENERATE(Duration(0), Duration(1h));
  const auto move = reading.ask(1, query, kFollows, kStart);
  REQUIRE(watches(move));
  const auto until = *std::get<Reading::Read>(move).watch_until;
  CHECK(until >= kStart + 5min);
  CHECK(until <= kStart + 5min + 19s);
}

TEST_CASE("a blocking query reads a database that is behind again soon", "[server][reading]") {
  Reading reading(core::Rng(1));
  REQUIRE(watches(reading.ask(1, stale(blocking(7)), kLeaderless, kStart)));
  CHECK(reading.behind(1, kStart) == kStart + 1s);
  CHECK_FALSE(reading.behind(1, kStart + 2 * kWait));  // its time is up anyway
  REQUIRE(is<Reading::Wait>(reading.woken(1, kStart)));
  CHECK_FALSE(reading.behind(1, kStart));  // it is read again anyway
  REQUIRE_FALSE(watches(reading.ask(2, stale(), kLeaderless, kStart)));
  CHECK_FALSE(reading.behind(2, kStart));
}

TEST_CASE("a query is answered at once only if it would neither be confirmed nor watch", "[reading]") {
  auto applying = kAlone;
  applying.applying = true;
  for (const auto& seen : {kLeads, kAlone, applying, kElected, kFollows, kLeaderless})
    for (const auto& query : {Query{}, stale(), blocking(3), stale(blocking(3))}) {
      Reading reading(core::Rng(1));
      const auto move = reading.ask(1, query, seen, kStart);
      CHECK(Reading::at_once(query, seen) == (is<Reading::Read>(move) && !watches(move)));
    }
}
