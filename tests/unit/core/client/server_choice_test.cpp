// SPDX-License-Identifier: MPL-2.0
#include "core/client/server_choice.h"

#include <catch2/catch.hpp>

using core::Errc;
using core::client::ServerChoice;
using namespace std::chrono_literals;

namespace {

struct Chooser {
  ServerChoice::Output begin(std::vector<std::string> servers = {"a", "b", "c"}) {
    return choice.step(ServerChoice::Begun{std::move(servers), 10s, grace}, now);
  }
  ServerChoice::Output succeed(const std::string& server) {
    return choice.step(ServerChoice::Answered{server, core::ok_status()}, now);
  }
  ServerChoice::Output fail(const std::string& server, Errc code) {
    return choice.step(ServerChoice::Answered{server, core::Error{code, server}}, now);
  }
  ServerChoice::Output wait() {
    REQUIRE(choice.next_deadline());
    now = *choice.next_deadline();
    return choice.step(ServerChoice::Woke{}, now);
  }
  void settle_on_b() {
    REQUIRE(begin().ask == "a");
    REQUIRE(fail("a", Errc::no_leader).ask == "b");
    REQUIRE(succeed("b").verdict);
  }
  ServerChoice choice{core::Rng(1)};
  core::Instant now{};
  core::Duration grace{};
};

}  // namespace

TEST_CASE("a client moves to the next server after any failure of its own", "[client][servers]") {
  Chooser c;
  REQUIRE(c.begin().ask == "a");
  const auto code =
      GENERATE(Errc::no_leader, Errc::unavailable, Errc::timeout, Errc::unknown_fate, Errc::busy);
  REQUIRE(c.fail("a", code).ask == "b");
  const auto verdict = c.succeed("b").verdict;
  REQUIRE(verdict);
  CHECK(verdict->server == "b");
  CHECK(c.begin().ask == "b");
}

TEST_CASE("a refusal by the leader ends a round", "[client][servers]") {
  Chooser c;
  REQUIRE(c.begin().ask == "a");
  const auto out = c.fail("a", Errc::not_found);
  CHECK_FALSE(out.ask);
  REQUIRE(out.verdict);
  CHECK(out.verdict->status.error().code == Errc::not_found);
  CHECK_FALSE(c.choice.lost());
}

TEST_CASE("silent servers cost a second each, and the first answer counts", "[client][servers]") {
  Chooser c;
  REQUIRE(c.begin().ask == "a");
  CHECK_FALSE(c.choice.step(ServerChoice::Woke{}, c.now + 900ms).ask);
  CHECK(c.wait().ask == "b");
  CHECK(c.wait().ask == "c");
  CHECK(c.now == core::Instant{2s});
  const std::string first = GENERATE("a", "c");
  const auto verdict = c.succeed(first).verdict;
  REQUIRE(verdict);
  CHECK(verdict->server == first);
  // Another copy may yet reach the leader and get a shorter TTL.
  CHECK(verdict->next_beat(18s) == 9s);
  REQUIRE(c.begin().ask == first);
  CHECK(c.succeed(first).verdict->next_beat(18s) == 18s);
}

TEST_CASE("a round without a leader ends with what a server has said", "[client][servers]") {
  Chooser c;
  REQUIRE(c.begin().ask == "a");
  REQUIRE(c.fail("a", Errc::unavailable).ask == "b");
  REQUIRE(c.fail("b", Errc::no_leader).ask == "c");
  const bool hangs = GENERATE(false, true);
  const auto verdict = (hangs ? c.wait() : c.fail("c", Errc::unavailable)).verdict;
  REQUIRE(verdict);
  CHECK(verdict->status.error().code == Errc::no_leader);
  CHECK_FALSE(verdict->server);
  CHECK(c.choice.lost());
}

TEST_CASE("the only server that can be reached may be slow", "[client][servers]") {
  Chooser c;
  REQUIRE(c.begin({"a", "b"}).ask == "a");
  REQUIRE(c.wait().ask == "b");
  CHECK_FALSE(c.fail("b", Errc::unavailable).verdict);
  CHECK_FALSE(c.choice.next_deadline());
}

TEST_CASE("a client returns to its preferred server, and loses one silence at most by trying",
          "[client][servers]") {
  Chooser c;
  c.settle_on_b();
  if (GENERATE(false, true))
    c.now += 4min;
  else
    CHECK_FALSE(c.choice.step(ServerChoice::Reordered{}, c.now).ask);
  CHECK(c.begin({"a", "c", "b"}).ask == "a");
  CHECK(c.wait().ask == "b");
}

TEST_CASE("a client waits at its server for the end of an election", "[client][servers]") {
  Chooser c;
  c.settle_on_b();
  c.grace = 10s;
  REQUIRE(c.begin().ask == "b");
  SECTION("and asks it again") {
    CHECK_FALSE(c.fail("b", Errc::no_leader).ask);
    CHECK(c.wait().ask == "b");
  }
  SECTION("but leaves most of the grace period to the others") {
    CHECK(c.wait().ask == "a");
    CHECK(c.now == core::Instant{4s});
  }
  SECTION("unless that server is gone") { CHECK(c.fail("b", Errc::unavailable).ask == "a"); }
}
