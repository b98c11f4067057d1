// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/forming.h"

#include <catch2/catch.hpp>

#include <map>

using core::Errc;
using core::Instant;
using core::ServerId;
using core::raft::Configuration;
using core::server::Forming;
using core::server::Greeting;
using core::server::JoinCluster;
using namespace std::chrono_literals;

namespace {

constexpr Instant kStart{1000s};

std::string address_of(const std::string& id) { return id + ":4647"; }

Configuration cluster_of(const std::vector<std::string>& ids) {
  Configuration out;
  for (const auto& id : ids) out.put({.id = ServerId{id}, .address = address_of(id), .voter = true});
  return out;
}

// One server, whose clock and knowledge of the cluster the tests set.
struct Server {
  explicit Server(const std::string& id, std::uint64_t expect = 3,
                  std::vector<std::string> peers = {"b:4647"})
      : forming(
            {.self = ServerId{id}, .address = address_of(id), .expect = expect, .peers = std::move(peers)},
            kStart) {}

  Forming::Known known() const { return {configuration, cluster_id, leads, leaderless}; }
  Forming::Move met(const Greeting& greeting) { return forming.met(greeting, known(), now); }
  std::optional<Forming::Round> round() { return forming.take_due(known(), now); }

  Configuration configuration;
  std::string cluster_id;
  bool leads = false, leaderless = false;
  Instant now = kStart;
  Forming forming;
};

Greeting fresh(const std::string& id, std::uint64_t expect = 3) {
  return {.id = ServerId{id},
          .address = address_of(id),
          .expect = expect,
          .cluster_id = "",
          .level = core::kOwnLevel};
}
Greeting member(const std::string& id, bool knows_us = false) {
  return {.id = ServerId{id},
          .address = address_of(id),
          .founded = true,
          .knows_you = knows_us,
          .cluster_id = "c",
          .level = core::kOwnLevel};
}

template <class Move>
bool is(const Forming::Move& move) {
  return std::holds_alternative<Move>(move);
}

}  // namespace

TEST_CASE("servers begin a cluster when as many as expected have met, each with the same entry",
          "[server][forming]") {
  Server a("a"), b("b");
  REQUIRE(is<Forming::Rest>(a.met(fresh("b"))));
  REQUIRE(is<Forming::Rest>(b.met(fresh("c"))));
  const auto by_a = a.met(fresh("c")), by_b = b.met(fresh("a"));
  REQUIRE(is<Forming::Begin>(by_a));
  REQUIRE(is<Forming::Begin>(by_b));
  CHECK(std::get<Forming::Begin>(by_a).servers == cluster_of({"a", "b", "c"}));
  CHECK(std::get<Forming::Begin>(by_b).servers == std::get<Forming::Begin>(by_a).servers);
}

TEST_CASE("servers that expect another number do not count", "[server][forming]") {
  Server a("a");
  CHECK(is<Forming::Rest>(a.met(fresh("b"))));
  CHECK(is<Forming::Rest>(a.met(fresh("c", 5))));
  CHECK(is<Forming::Rest>(a.met(fresh("d", 0))));
  CHECK(a.forming.missing(a.known(), 0) ==
        "waiting for 1 more server (bootstrap_expect = 3); c:4647 has bootstrap_expect = 5; d:4647 has "
        "bootstrap_expect = 0");
}

TEST_CASE("more servers than expected begin no cluster", "[server][forming]") {
  Server a("a", 2);
  REQUIRE(is<Forming::Begin>(a.met(fresh("b", 2))));
  const auto move = a.met(fresh("c", 2));
  REQUIRE(is<Forming::Crowd>(move));
  CHECK(std::get<Forming::Crowd>(move).servers == 3);
}

TEST_CASE("a server that expects none only joins", "[server][forming]") {
  Server a("a", 0);
  CHECK(is<Forming::Rest>(a.met(fresh("b", 0))));
  CHECK(is<Forming::Join>(a.met(member("c"))));
  CHECK(a.forming.join_request().address == "a:4647");
}

TEST_CASE("a new server joins the cluster that it meets, and asks one server at a time",
          "[server][forming]") {
  Server a("a");
  REQUIRE(is<Forming::Rest>(a.met(fresh("b"))));
  REQUIRE(is<Forming::Join>(a.met(member("c"))));
  CHECK(is<Forming::Rest>(a.met(member("d"))));
  CHECK(is<Forming::Rest>(a.met(fresh("e"))));  // it is known that there is a cluster
  a.forming.joined(false);
  CHECK(is<Forming::Join>(a.met(member("d"))));
}

TEST_CASE("rounds become rarer, and end when the configuration has the server", "[server][forming]") {
  Server a("a");
  REQUIRE(a.round().has_value());
  CHECK_FALSE(a.round().has_value());
  core::Duration longest{};
  for (int i = 0; i < 20; ++i) {
    const auto next = *a.forming.next_wake();
    longest = next - a.now;
    a.now = next;
    REQUIRE(a.round().has_value());
  }
  CHECK(longest == 5s);
  a.configuration = cluster_of({"a", "b"});
  a.now += 5s;
  CHECK_FALSE(a.round().has_value());
  CHECK_FALSE(a.forming.next_wake().has_value());
}

TEST_CASE("a server that was removed learns it from a member and asks to be added again",
          "[server][forming]") {
  Server a("a");
  a.configuration = cluster_of({"a", "b"});
  REQUIRE_FALSE(a.round().has_value());
  CHECK(is<Forming::Rest>(a.met(member("stranger"))));
  CHECK_FALSE(a.forming.next_wake().has_value());
  CHECK(is<Forming::Join>(a.met(member("b"))));
  a.forming.joined(true);
  CHECK(is<Forming::Rest>(a.met(member("b", true))));
}

TEST_CASE("a server that loses its leader greets the others, since it may have been removed",
          "[server][forming]") {
  Server a("a");
  a.configuration = cluster_of({"a", "b"});
  REQUIRE_FALSE(a.round().has_value());
  a.leaderless = true;
  a.forming.look(a.known(), a.now);
  REQUIRE(a.round().has_value());
  CHECK(is<Forming::Join>(a.met(member("b"))));
}

TEST_CASE("a server that leaves does not ask to be added again", "[server][forming]") {
  Server a("a");
  a.leaderless = true;
  a.forming.leave();
  CHECK_FALSE(a.round().has_value());
  CHECK(is<Forming::Rest>(a.met(member("b"))));
}

TEST_CASE("a leader does not believe a member that does not know it", "[server][forming]") {
  Server a("a");
  a.configuration = cluster_of({"a", "b"});
  REQUIRE(is<Forming::Join>(a.met(member("b"))));
  a.leads = true;
  a.now = *a.forming.next_wake();
  CHECK_FALSE(a.round().has_value());
  CHECK_FALSE(a.forming.next_wake().has_value());
}

TEST_CASE("another address is announced: by a leader itself, by others through the leader",
          "[server][forming]") {
  Server a("a");
  a.configuration = cluster_of({"a", "b"});
  a.forming.move("elsewhere:4647", a.known(), a.now);
  a.leads = GENERATE(false, true);
  const auto round = a.round();
  REQUIRE(round.has_value());
  CHECK(round->correction.has_value() == a.leads);
  CHECK(is<Forming::Join>(a.met(member("b"))) == !a.leads);
  if (!a.leads) return;
  a.now = *a.forming.next_wake();
  CHECK_FALSE(a.round()->correction.has_value());  // one is under way
  a.forming.corrected();
  a.now = *a.forming.next_wake();
  CHECK(a.round()->correction.has_value());
}

TEST_CASE("the leader adds an unknown server without a vote, and corrects addresses", "[server][forming]") {
  Server a("a");
  a.configuration = cluster_of({"a", "b"});
  const auto added = Forming::taking_in({.id = ServerId{"c"}, .address = "c:1"}, a.known());
  REQUIRE(added.has_value());
  CHECK_FALSE(std::get<core::raft::AddPeer>(*added).peer.voter);
  const auto moved = Forming::taking_in({.id = ServerId{"b"}, .address = "b:1"}, a.known());
  REQUIRE(moved.has_value());
  CHECK(std::get<core::raft::UpdateAddress>(*moved).address == "b:1");
  CHECK_FALSE(Forming::taking_in({.id = ServerId{"b"}, .address = "b:4647"}, a.known()).has_value());
}

TEST_CASE("servers of another cluster are refused, unless either knows the other", "[server][forming]") {
  Server a("a");
  a.configuration = cluster_of({"a", "b"});
  a.cluster_id = "ours";
  const auto judge = [&](const Greeting& greeting) { return Forming::judge(greeting, "there", a.known()); };
  CHECK(judge(member("c")).error().code == Errc::denied);
  CHECK(judge(member("c", true)).ok());
  CHECK(judge(member("b")).ok());
  CHECK(judge(fresh("c")).ok());
}

TEST_CASE("a server before the last release is refused, with the way to upgrade", "[server][forming]") {
  Server a("a");
  auto greeting = fresh("b");
  greeting.level = core::kOldestLevel;
  CHECK(Forming::judge(greeting, "there", a.known()).ok());
  greeting.level = GENERATE(core::FeatureLevel{}, core::kLevel5);
  CHECK(Forming::judge(greeting, "there", a.known()).error().detail ==
        "the server at there runs a release before 0.6, which cannot work with 0.7: upgrade through 0.6, or "
        "stop all agents and start the new program");
}

TEST_CASE("without a leader it is said how many voters are missing", "[server][forming]") {
  Server a("a");
  a.configuration = cluster_of({"a", "b", "c"});
  CHECK(a.forming.missing(a.known(), 1) ==
        "no leader: waiting for 1 more server (1 of 3 voters are there, 2 are needed)");
  CHECK(a.forming.missing(a.known(), 2).empty());
}
