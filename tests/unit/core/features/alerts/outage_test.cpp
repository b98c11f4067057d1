// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/features/alerts/heartbeat.h"
#include "core/features/alerts/outage_watch.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace std::chrono_literals;

namespace {

using core::server::alert::Heartbeat;
using core::server::alert::OutageWatch;

// A server whose last mark is ten minutes old, and whose log ends at entry 7 of term 2.
struct RestartedServer {
  RestartedServer() { watch.recall(wall + -10min, {core::Term{2}, core::Index{7}}); }
  OutageWatch::Actions advance(bool leads, bool wanted = true) {
    return watch.advance({state, wanted, true, leads, rng, now, wall});
  }
  void apply(std::uint64_t term, std::uint64_t index, std::uint16_t type) {
    core::server::Applied applied;
    applied.entries.emplace_back().id = {core::Term{term}, core::Index{index}};
    applied.entries.back().type = type;
    watch.on_applied(applied);
  }
  test::MemoryState state;
  core::Rng rng{1};
  core::Instant now{1h};
  core::WallTime wall{1'700'000'000'000'000'000};
  OutageWatch watch;
};

}  // namespace

TEST_CASE("an outage is recorded by the server that leads first, also after a hand-over", "[alerts]") {
  RestartedServer server;
  CHECK(!server.advance(false).mark);
  server.apply(2, 7, 5);  // from before the outage
  server.apply(3, 8, 0);  // an election
  const auto first = server.advance(true);
  CHECK(!first.mark);  // another failure must find the old one
  CHECK(alert_of(first.store.value()).summary == "an outage of the cluster lasted 10m0s");
  server.now += 5s;
  CHECK(server.advance(true).store.value().id == first.store->id);
}

TEST_CASE("a server that was away alone records no outage", "[alerts]") {
  RestartedServer server;
  server.apply(2, 8, 5);
  const auto actions = server.advance(true);
  CHECK(!actions.store);
  CHECK(actions.mark.value().at == server.wall);
}

TEST_CASE("a server without a rule removes its mark once, and never wakes", "[alerts]") {
  RestartedServer server;
  CHECK(!server.advance(true, false).mark.value().at.set());
  CHECK(!server.advance(true, false).mark);
  CHECK(!server.watch.next_deadline());
  CHECK(!server.advance(true).store);
}

TEST_CASE("Alertmanager gets an outage as an open alert, and others as one that has ended", "[alerts]") {
  const core::health::Outage outage{"id", {{1'000'000'000}}, {{91'000'000'000}}};
  CHECK(message_of(outage, {}).resolved);
  const auto message = message_of(outage, {.format = core::health::AlertFormat::alertmanager});
  CHECK(!message.resolved);
  CHECK(!message.alerts.at(0).until.at.set());
}

TEST_CASE("the heartbeat keeps its period, and pauses while the cluster does not work", "[alerts]") {
  const core::Instant start{1h};
  Heartbeat heartbeat;
  REQUIRE(heartbeat.advance(true, start));
  CHECK(!heartbeat.advance(true, start + 8s));
  heartbeat.on_answer({.status = 202}, start + 9s);
  CHECK(heartbeat.next_deadline() == start + 1min);
  CHECK(!heartbeat.advance(false, start + 1min));
  CHECK(heartbeat.advance(true, heartbeat.next_deadline().value()));
}

TEST_CASE("a heartbeat is a problem after a minute of failures, until one arrives", "[alerts]") {
  Heartbeat heartbeat;
  const auto call = [&](int status) {
    const auto now = heartbeat.next_deadline().value();
    REQUIRE(heartbeat.advance(true, now));
    heartbeat.on_answer({.status = status, .error = "gone"}, now);
    return heartbeat.failure();
  };
  for (int i = 0; i < 4; ++i) CHECK(call(404).empty());
  CHECK(call(404) == "gone");
  heartbeat = Heartbeat(heartbeat.failure());  // another leader
  CHECK(call(404) == "gone");
  CHECK(call(200).empty());
}
