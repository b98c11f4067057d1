// SPDX-License-Identifier: MPL-2.0
#include "core/leader/heartbeats.h"

#include <catch2/catch.hpp>

#include "core/client/contact.h"
#include "tests/support/builders.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::leader;

namespace {

constexpr Instant kStart{};
NodeId node(std::uint64_t n) { return {test::uuid(n)}; }

std::map<NodeId, Duration> nodes(std::uint64_t count, Duration at_least = {}) {
  std::map<NodeId, Duration> out;
  for (std::uint64_t n = 0; n < count; ++n) out[node(n)] = at_least;
  return out;
}

}  // namespace

TEST_CASE("a node is told a time between once and twice the shortest", "[leader][heartbeats]") {
  HeartbeatTracker tracker({}, Rng(GENERATE(1, 2, 3, 4, 5)));
  const auto ttl = tracker.beat(node(1), kStart);
  CHECK(ttl >= 10s);
  CHECK(ttl < 20s);
  CHECK(tracker.next_deadline() == kStart + ttl + 10s);
}

TEST_CASE("a request that arrives late does not shorten the time that a node was told",
          "[leader][heartbeats]") {
  HeartbeatTracker tracker({}, Rng(GENERATE(range(1, 20))));
  const auto told = tracker.beat(node(1), kStart);
  CHECK(tracker.beat(node(1), kStart + 1s) < 20s);
  CHECK(tracker.take_expired(kStart + told + 9s, 5s).empty());
}

TEST_CASE("a node that changes after a slow registration repeats the change once", "[leader][heartbeats]") {
  const bool slow = GENERATE(false, true), changes = GENERATE(false, true);
  client::Contact contact(Rng(1));
  std::vector<client::Request> sent;
  contact.wake({kStart, {}}, sent);
  int registrations = 0;
  for (client::Now now{kStart + (slow ? 5000ms : 10ms), {}}; now.at < kStart + 5min;
       contact.wake(now, sent)) {
    if (std::holds_alternative<client::Register>(sent.back())) {
      contact.on_registered(10s, now, sent);
      if (++registrations == 1 && changes) contact.on_node_changed(now);
    }
    contact.on_heartbeat(10s, now);
    now.at = contact.next_deadline().value();
  }
  CHECK(registrations == (!changes ? 1 : slow ? 3 : 2));
}

TEST_CASE("the more nodes, the longer their time", "[leader][heartbeats]") {
  HeartbeatTracker tracker({.max_per_second = 10.0}, Rng(1));
  tracker.expect(nodes(1000), kStart);
  const auto ttl = tracker.beat(node(0), kStart);
  CHECK(ttl >= 100s);
  CHECK(ttl < 200s);
}

TEST_CASE("who is late is told of again until heard of or forgotten", "[leader][heartbeats]") {
  HeartbeatTracker tracker({}, Rng(1));
  tracker.beat(node(2), kStart);
  tracker.beat(node(1), kStart);
  CHECK(tracker.take_expired(kStart + 20s, 5s).empty());
  const auto late = kStart + 31s;
  CHECK(tracker.take_expired(late, 5s).size() == 2);
  CHECK(tracker.take_expired(late + 4s, 5s).empty());
  tracker.beat(node(1), late);
  CHECK(tracker.take_expired(late + 5s, 5s) == std::vector{node(2)});
  tracker.forget(node(2));
  CHECK(tracker.take_expired(late + 10s, 5s).empty());
  CHECK(tracker.size() == 1);
}

TEST_CASE("those that expire together come in the order of their ids", "[leader][heartbeats]") {
  HeartbeatTracker tracker({}, Rng(1));
  tracker.expect({{node(3), 0s}, {node(1), 0s}, {node(2), 0s}}, kStart);
  CHECK(tracker.next_deadline() == kStart + 300s);
  CHECK(tracker.take_expired(kStart + 300s, 5s) == std::vector{node(1), node(2), node(3)});
}

TEST_CASE("a new leader waits at least as long as for an ordinary heartbeat", "[leader][heartbeats]") {
  HeartbeatTracker tracker({.failover_ttl = 1s}, Rng(1));
  tracker.expect({{node(1), 0s}, {node(2), 10min}}, kStart);
  CHECK(tracker.next_deadline() == kStart + 30s);
  CHECK(tracker.take_expired(kStart + 10min - 1s, 1h) == std::vector{node(1)});
  CHECK(tracker.take_expired(kStart + 10min, 1h) == std::vector{node(2)});
}

TEST_CASE("a suspect gets a short time for its first heartbeat", "[leader][heartbeats]") {
  HeartbeatTracker tracker({}, Rng(1));
  const bool before_election = GENERATE(true, false);
  if (before_election) tracker.suspect({node(1)});
  tracker.expect(nodes(3), kStart);
  if (!before_election) tracker.suspect({node(1)});
  CHECK(tracker.next_deadline() == kStart + 15s);

  SECTION("it stays silent while others return") {
    tracker.beat(node(0), kStart + 14s);
    CHECK(tracker.take_expired(kStart + 15s, 5s) == std::vector{node(1)});
  }
  SECTION("its tasks count on the TTL that it was told") {
    tracker.suspect({node(1)}, {node(1)});
    CHECK(tracker.next_deadline() == kStart + 30s);
  }
  SECTION("the suspicion is taken back") {
    tracker.suspect({});
    CHECK(tracker.next_deadline() == kStart + 300s);
  }
  SECTION("its heartbeats win, and come often enough for the next leader") {
    for (auto at = kStart + 14s; at < kStart + 2min; at = at + 5s) {
      CHECK(tracker.beat(node(1), at) == 5s);
      tracker.suspect({node(1)});
      CHECK(tracker.take_expired(at + 5s, 5s).empty());
    }
  }
}

TEST_CASE("a suspicion takes no time from a node that the leader has heard", "[leader][heartbeats]") {
  HeartbeatTracker tracker({}, Rng(1));
  tracker.expect(nodes(1), kStart);
  const auto ttl = tracker.beat(node(0), kStart + 1s);
  tracker.suspect({node(0)});
  CHECK(tracker.next_deadline() == kStart + 1s + ttl + 10s);
}

TEST_CASE("nodes that return one by one do not put off the verdict for ever", "[leader][heartbeats]") {
  HeartbeatTracker tracker({.failover_ttl = 40s}, Rng(1));
  tracker.expect(nodes(100), kStart);
  auto at = kStart;
  for (std::uint64_t n = 1; at < kStart + 5min; ++n, at = at + 5s) {
    tracker.beat(node(n), at);
    CHECK(std::ranges::count(tracker.take_expired(at, 1h), node(0)) == 0);
  }
  CHECK(std::ranges::count(tracker.take_expired(at, 1h), node(0)) == 1);
}

// The clients are the real ones. Their heartbeats fail until the election; then the leader takes only so many
// new connections a second, and the others time out.
TEST_CASE("5,000 clients find a new leader, and only the dead one is reported", "[leader][heartbeats]") {
  constexpr std::uint64_t kClients = 5000;
  const Duration outage = GENERATE(Duration(2s), Duration(3min));
  const int connections_per_second = GENERATE(100, 5000);
  const auto elected = kStart + outage;
  Rng rng(7);
  HeartbeatTracker tracker({.failover_ttl = 0s}, rng.fork());
  std::vector<client::Contact> clients;
  std::vector<client::Request> sent;
  Deadlines<std::uint64_t> due;
  for (std::uint64_t n = 0; n < kClients; ++n) {
    auto& contact = clients.emplace_back(rng.fork());
    const auto ttl = 10s + rng.jitter(10s);
    contact.wake({kStart, {}}, sent);
    contact.on_registered(ttl, {kStart, {}}, sent);
    contact.on_heartbeat(ttl, {kStart, {}});
    due.set(n, *contact.next_deadline());
  }
  std::vector<bool> connected(kClients);
  std::map<NodeId, Instant> reported;
  for (auto now = kStart; now < elected + 2min; now = now + 1s) {
    if (now == elected) tracker.expect(nodes(kClients + 1), now);
    int room = now < elected ? 0 : connections_per_second;
    for (const auto n : due.take_due(now)) {
      sent.clear();
      clients[n].wake({now, {}}, sent);
      connected[n] = connected[n] || room-- > 0;
      if (connected[n])
        clients[n].on_heartbeat(tracker.beat(node(n), now), {now, {}});
      else
        clients[n].on_heartbeat_failed({Errc::timeout, "no answer"}, {now, {}}, sent);
      due.set(n, *clients[n].next_deadline());
    }
    for (const auto& late : tracker.take_expired(now, 1h)) reported.emplace(late, now);
  }
  REQUIRE(reported.size() == 1);
  CHECK(reported.begin()->first == node(kClients));
  CHECK(reported.begin()->second <= elected + (connections_per_second == 100 ? 100s : 35s));
}

TEST_CASE("a silent node is spared while many heartbeats are late, for five minutes at most",
          "[leader][heartbeats]") {
  struct Case {
    std::uint64_t others;
    Duration late_by, late_for, reported_from, reported_by;
  };
  const auto one = GENERATE(Case{500, 2s, 1h, 20s, 31s}, Case{20, 5s, 1h, 20s, 31s},
                            Case{500, 5s, 60s, 61s, 110s}, Case{500, 5s, 1h, 310s, 340s});
  CAPTURE(one.others, one.late_by, one.late_for);
  HeartbeatTracker tracker({}, Rng(1));
  std::vector<Instant> next(one.others, kStart);
  const auto silent = node(one.others);
  tracker.beat(silent, kStart);
  auto now = kStart;
  std::vector<NodeId> reported;
  for (; reported.empty() && now < kStart + 10min; now = now + 100ms) {
    const auto delay = now < kStart + one.late_for ? one.late_by : Duration{};
    for (std::uint64_t n = 0; n < one.others; ++n)
      if (next[n] <= now) next[n] = now + tracker.beat(node(n), now) + delay;
    reported = tracker.take_expired(now, 5s);
  }
  CHECK(reported == std::vector{silent});
  CHECK(now >= kStart + one.reported_from);
  CHECK(now <= kStart + one.reported_by);
}
