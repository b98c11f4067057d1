// SPDX-License-Identifier: MPL-2.0
#include "core/server/forwarding.h"

#include <catch2/catch.hpp>

#include <vector>

using core::Duration;
using core::Errc;
using core::Error;
using core::Instant;
using core::ServerId;
using core::server::Command;
using core::server::Forwarding;
using core::server::Leadership;
using core::server::Ticket;
using namespace std::chrono_literals;

namespace {

const ServerId kSelf{"self"}, kOther{"other"}, kThird{"third"};
const Leadership kLeads{.leader = &kSelf, .leads = true};
const Leadership kElected{.leader = &kSelf, .about_to_lead = true};
const Leadership kFollows{.leader = &kOther};
const Leadership kFollowsThird{.leader = &kThird};
const Leadership kLeaderless{};

const Command kWrite = core::server::EvaluateNode{core::NodeId{"n"}};
const Command kReport = core::server::UpdateAllocs{.node = core::NodeId{"n"}, .secret_id = "", .allocs = {}};

// A server with one command, whose clock the tests turn.
class Server {
 public:
  Forwarding::Move submit(const Command& command, const Leadership& seen) {
    return forwarding_.submit(1, command, seen, now_);
  }
  Forwarding::Move take_over(core::RequestId id, const Leadership& seen) {
    return forwarding_.take_over(1, id, seen, now_);
  }
  Forwarding::Move fail(Errc code) { return forwarding_.failed(1, {code, "why"}, now_); }
  void settle() { forwarding_.settled(1); }
  // What is due after this time.
  std::vector<Forwarding::Move> pass(Duration time, const Leadership& seen) {
    now_ += time;
    return due(seen);
  }
  std::vector<Forwarding::Move> change_leader(const Leadership& seen) {
    forwarding_.leader_changed(seen, now_);
    return due(seen);
  }
  std::optional<Duration> sleeps() const {
    const auto next = forwarding_.next_wake();
    return next ? std::optional(*next - now_) : std::nullopt;
  }

 private:
  std::vector<Forwarding::Move> due(const Leadership& seen) {
    std::vector<Forwarding::Move> moves;
    while (auto due = forwarding_.take_due(seen, now_)) {
      CHECK(due->ticket == 1);
      moves.push_back(std::move(due->move));
    }
    return moves;
  }

  Forwarding forwarding_{core::Rng(1)};
  Instant now_{1000s};
};

template <class Kind>
Kind get(const Forwarding::Move& move) {
  REQUIRE(std::holds_alternative<Kind>(move));
  return std::get<Kind>(move);
}
template <class Kind>
Kind only(const std::vector<Forwarding::Move>& moves) {
  REQUIRE(moves.size() == 1);
  return get<Kind>(moves[0]);
}
bool waits(const Forwarding::Move& move) { return std::holds_alternative<Forwarding::Wait>(move); }
Errc given_up(const Forwarding::Move& move) { return get<Forwarding::GiveUp>(move).error.code; }

}  // namespace

TEST_CASE("a write is carried out on the leader", "[forwarding]") {
  Server server;
  SECTION("here") { CHECK(get<Forwarding::CarryOut>(server.submit(kWrite, kLeads)).id.set()); }
  SECTION("elsewhere") {
    const auto sent = get<Forwarding::Send>(server.submit(kWrite, kFollows));
    CHECK(sent.id.set());
    CHECK(sent.timeout == Forwarding::kHold);
  }
  CHECK(!server.sleeps());
}

TEST_CASE("nothing is to be decided where no other attempt is possible", "[forwarding]") {
  auto alone = kLeads;
  alone.alone = true;
  CHECK(!Forwarding::needed(alone, false));
  CHECK(Forwarding::needed(kLeads, false));
  CHECK(!Forwarding::needed(kLeads, true));
  CHECK(Forwarding::needed(kElected, true));
  CHECK(Forwarding::needed(kFollows, false));
}

TEST_CASE("a write without a leader waits for one", "[forwarding]") {
  Server server;
  const auto& seen = GENERATE(kLeaderless, kElected);
  CHECK(waits(server.submit(kWrite, seen)));
  CHECK(server.sleeps() == 50ms);
  CHECK(server.pass(49ms, seen).empty());
  CHECK(waits(server.pass(1ms, seen).at(0)));
  SECTION("and is sent when there is one") {
    CHECK(only<Forwarding::Send>(server.change_leader(kFollows)).timeout == Forwarding::kHold - 50ms);
  }
  SECTION("and is carried out here when this server leads") {
    only<Forwarding::CarryOut>(server.change_leader(kLeads));
  }
  SECTION("and is refused when none came in time") {
    std::vector<Forwarding::Move> moves;
    for (auto passed = 50ms; passed < Forwarding::kHold - 50ms; passed += 50ms) {
      moves = server.pass(50ms, seen);
      REQUIRE(moves.size() == 1);
    }
    CHECK(given_up(moves[0]) == Errc::no_leader);
  }
  if (server.sleeps()) FAIL("something waits still");
}

TEST_CASE("a write that was not carried out is tried again, whatever it is", "[forwarding]") {
  Server server;
  const auto code = GENERATE(Errc::no_leader, Errc::unavailable);
  const auto& command = GENERATE(kWrite, kReport);
  const auto id = get<Forwarding::Send>(server.submit(command, kFollows)).id;
  CHECK(waits(server.fail(code)));
  CHECK(only<Forwarding::Send>(server.pass(50ms, kFollows)).id == id);
}

TEST_CASE("a write that may have been carried out is repeated under its id", "[forwarding]") {
  Server server;
  const auto code = GENERATE(Errc::unknown_fate, Errc::timeout);
  const auto id = get<Forwarding::CarryOut>(server.submit(kWrite, kLeads)).id;
  CHECK(waits(server.fail(code)));
  CHECK(only<Forwarding::Send>(server.pass(50ms, kFollows)).id == id);
  SECTION("until it is answered") {
    server.settle();
    CHECK(server.change_leader(kFollowsThird).empty());
  }
  SECTION("also where it is turned away meanwhile") {
    CHECK(waits(server.fail(GENERATE(Errc::busy, Errc::no_space))));
  }
  SECTION("or refused, which is the outcome") {
    CHECK(given_up(server.fail(Errc::conflict)) == Errc::conflict);
  }
  SECTION("and is reported as uncertain when no leader answers in time") {
    server.pass(Forwarding::kHold, kLeaderless);
    CHECK(given_up(server.fail(Errc::no_leader)) == Errc::unknown_fate);
  }
}

TEST_CASE("a report that may have been carried out is not repeated", "[forwarding]") {
  Server server;
  const auto code = GENERATE(Errc::unknown_fate, Errc::timeout);
  CHECK(!get<Forwarding::Send>(server.submit(kReport, kFollows)).id.set());
  CHECK(given_up(server.fail(code)) == code);
  CHECK(!server.sleeps());
}

TEST_CASE("a write is answered with the leader's refusal", "[forwarding]") {
  Server server;
  const auto code = GENERATE(Errc::invalid, Errc::rejected, Errc::conflict, Errc::busy, Errc::no_space);
  get<Forwarding::Send>(server.submit(kWrite, kFollows));
  const auto over = get<Forwarding::GiveUp>(server.fail(code));
  CHECK(over.error == Error{code, "why"});
}

TEST_CASE("a new leader gets what the old one has not answered", "[forwarding]") {
  Server server;
  const auto id = get<Forwarding::Send>(server.submit(kWrite, kFollows)).id;
  CHECK(server.change_leader(kFollows).empty());
  CHECK(server.change_leader(kLeaderless).empty());
  CHECK(server.change_leader(kElected).empty());
  SECTION("on another server") {
    CHECK(only<Forwarding::Send>(server.change_leader(kFollowsThird)).id == id);
  }
  SECTION("here") { CHECK(only<Forwarding::CarryOut>(server.change_leader(kLeads)).id == id); }
  SECTION("and the old one may have carried it out") {
    only<Forwarding::Send>(server.change_leader(kFollowsThird));
    CHECK(waits(server.fail(Errc::busy)));
  }
}

TEST_CASE("a report stays with the leader that was asked", "[forwarding]") {
  Server server;
  get<Forwarding::Send>(server.submit(kReport, kFollows));
  CHECK(server.change_leader(kFollowsThird).empty());
}

TEST_CASE("a command of another server is not sent any further", "[forwarding]") {
  Server server;
  const core::RequestId id{7, 8};
  SECTION("it is refused by a server that does not lead") {
    CHECK(given_up(server.take_over(id, GENERATE(kFollows, kLeaderless))) == Errc::no_leader);
  }
  SECTION("it waits for one that is about to lead") {
    CHECK(waits(server.take_over(id, kElected)));
    SECTION("and does") { CHECK(only<Forwarding::CarryOut>(server.change_leader(kLeads)).id == id); }
    SECTION("and does not") {
      CHECK(only<Forwarding::GiveUp>(server.change_leader(kFollows)).error.code == Errc::no_leader);
    }
  }
}

TEST_CASE("a write is not sent after its time", "[forwarding]") {
  Server server;
  CHECK(waits(server.submit(kWrite, kLeaderless)));
  CHECK(only<Forwarding::GiveUp>(server.pass(2 * Forwarding::kHold, kFollows)).error.code == Errc::no_leader);
}

TEST_CASE("a heartbeat that the old leader has not answered goes to the new one", "[forwarding]") {
  Server server;
  const Command beat = core::server::UpdateNodeStatus{core::NodeId{"n"}, "", core::model::NodeStatus::ready};
  get<Forwarding::Send>(server.submit(beat, kFollows));
  CHECK_FALSE(only<Forwarding::Send>(server.change_leader(kFollowsThird)).id.set());
}
