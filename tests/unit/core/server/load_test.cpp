// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/base/limits/load.h"
#include "core/server/load/pressure.h"
#include "core/server/load/stuck.h"
#include "core/server/load/turn_meter.h"

using namespace core;
using namespace core::server;

namespace {

// A loop whose clock moves only by the cost of its work. A refusal costs nothing.
struct BusyLoop {
  void add(Lane lane, int count, Duration cost) {
    const auto work = [this, lane, cost](const Status& admitted) {
      ++(admitted.ok() ? served : refused)[lane];
      if (admitted.ok()) now += cost;
    };
    while (count-- > 0) backlog.add(lane, work, now);
  }
  void turn() {
    backlog.begin_turn();
    while (const auto taken = backlog.take(now)) {
      taken->work(taken->admitted);
      if (taken->admitted.ok()) last_wait = taken->waited;
    }
  }
  void drain() {
    do turn();
    while (backlog.needs_turn());
  }

  Backlog backlog;
  Instant now{1h};
  std::map<Lane, int> served, refused;
  Duration last_wait{};
};

}  // namespace

TEST_CASE("a turn ends after its slice, and no request overtakes its lane", "[server][load]") {
  BusyLoop loop;
  loop.add(Lane::writes, 100, 1ms);
  loop.turn();
  CHECK(loop.served[Lane::writes] == limits::kTurnSlice / 1ms);
  CHECK(loop.backlog.needs_turn());
  CHECK_FALSE(loop.backlog.may_run_at_once(Lane::reads, loop.now));
  loop.backlog.begin_turn();
  CHECK(loop.backlog.may_run_at_once(Lane::reads, loop.now));
  CHECK_FALSE(loop.backlog.may_run_at_once(Lane::writes, loop.now));
}

TEST_CASE("lanes share the time, and an idle one saves up none", "[server][load]") {
  BusyLoop loop;
  loop.add(Lane::writes, 100, 10ms);
  loop.drain();
  loop.served.clear();
  loop.add(Lane::writes, 1000, 10ms);
  loop.add(Lane::reads, 1000, 1ms);
  for (const auto until = loop.now + 1s; loop.now < until;) loop.turn();
  CHECK(loop.served[Lane::writes] == Approx(50).margin(2));
  CHECK(loop.served[Lane::reads] == Approx(500).margin(20));
}

TEST_CASE("a burst waits, and so do a few slow requests", "[server][load]") {
  BusyLoop loop;
  SECTION("a burst") { loop.add(Lane::writes, 1900, 1ms); }
  SECTION("slow requests") { loop.add(Lane::writes, limits::kShortQueueMax, 1s); }
  SECTION("renewals of leases") { loop.add(Lane::prompt, 1000, 1s); }
  loop.drain();
  CHECK(loop.served.size() == 1);
  CHECK(loop.refused.empty());
}

TEST_CASE("under lasting overload some requests are refused, and the others are in time", "[server][load]") {
  BusyLoop loop;
  for (int turn = 0; turn < 1000; ++turn) {
    loop.add(Lane::writes, 30, 1ms);
    loop.turn();
  }
  CHECK(loop.served[Lane::writes] == 10'000);
  CHECK(loop.last_wait <= limits::kQueueWaitMax);
  const auto ended = loop.now;
  loop.drain();
  CHECK(loop.now - ended < 1s);
  CHECK(loop.served[Lane::writes] + loop.refused[Lane::writes] == 30'000);
}

TEST_CASE("one caller's flood does not delay another caller", "[server][load]") {
  BusyLoop loop;
  std::vector<Duration> waits;
  for (int turn = 0; turn < 1000; ++turn) {
    loop.add(Lane::writes, 30, 1ms);
    const auto work = [&, since = loop.now](const Status& admitted) {
      if (admitted.ok()) waits.push_back(loop.now - since);
    };
    loop.backlog.add(Lane::writes, work, loop.now, caller_id("token", ""));
    loop.turn();
  }
  CHECK(loop.refused[Lane::writes] > 0);
  REQUIRE(waits.size() == 1000);
  CHECK(std::ranges::max(waits) <= 1ms);
}

TEST_CASE("a caller's share is small only beside a much larger one", "[server][load]") {
  Shares shares;
  Instant now{1h};
  CHECK_FALSE(shares.is_small(1));
  for (int i = 0; i < 300; ++i) shares.add(1, now);
  CHECK_FALSE(shares.is_small(1));
  int accepted = 0;
  for (; accepted < 1000 && shares.is_small(2); ++accepted) shares.add(2, now);
  CHECK(accepted == 100);

  SECTION("an old flood is forgotten") {
    for (int i = 0; i < 1000; ++i) shares.add(2, now += 100ms);
    CHECK(shares.is_small(1));
  }
  SECTION("ever new callers are no way around the refusals") {
    CallerId caller = 3;
    for (; caller < 10'000 && shares.is_small(caller); ++caller) shares.add(caller, now);
    CHECK(caller == limits::kCallersWithShareMax + 1);
  }
}

TEST_CASE("a refusal holds briefly for its caller's jobs that are no more urgent", "[server][load]") {
  RecentRefusals recent;
  const Instant now{1h};
  recent.add(1, stated_priority(R"({"Job":{"Priority":null}})"), now);
  CHECK(recent.covers(1, stated_priority("{}"), now));
  CHECK(recent.covers(1, stated_priority(R"({"Job":{"Priority":50}})"), now));
  CHECK(recent.covers(1, stated_priority(R"({"Job":{"Priority")"), now));
  CHECK_FALSE(recent.covers(1, stated_priority(R"({"Job": {"Priority" : 51}})"), now));
  CHECK_FALSE(recent.covers(2, 50, now));
  CHECK_FALSE(recent.covers(1, 50, now + limits::kRefusalHolds));
}

TEST_CASE("reports wait while their window is full", "[server][load]") {
  BusyLoop loop;
  for (std::size_t i = 0; i < limits::kReportsInFlightMax; ++i) loop.backlog.on_sent(Lane::reports);
  CHECK_FALSE(loop.backlog.may_run_at_once(Lane::reports, loop.now));
  loop.add(Lane::reports, 1, 1ms);
  loop.drain();
  CHECK(loop.served.empty());
  loop.backlog.on_answered(Lane::reports);
  loop.drain();
  CHECK(loop.served[Lane::reports] == 1);
}

TEST_CASE("a long turn is reported with what took its time", "[server][load]") {
  TurnMeter meter;
  const Instant began{1h};
  CHECK_FALSE(meter.end_turn(1ms, began));
  meter.switch_to(Activity::users, began);
  meter.switch_to(meter.switch_to(Activity::plans, began + 100ms), began + 500ms);
  meter.switch_to(Activity::io, began + 600ms);
  const auto load = meter.end_turn(700ms, began + 700ms);
  REQUIRE(load);
  CHECK(load->turn == 700ms);
  CHECK(load->busiest == "plans");
  const auto totals = meter.take_totals();
  CHECK(totals.busy[static_cast<std::size_t>(Activity::users)] == 200ms);
  CHECK(totals.busy[static_cast<std::size_t>(Activity::io)] == 101ms);
  CHECK(meter.take_totals().longest_turn == 0s);
}

TEST_CASE("a watchdog speaks for a slow loop, and not for one that hangs", "[server][load]") {
  const ServerId self{"one"};
  CHECK_FALSE(report_stuck(self, self, 250ms, 200ms));
  CHECK(report_stuck(self, self, 1s, 200ms));
  CHECK_FALSE(report_stuck(self, {}, 1s, 200ms));
  CHECK_FALSE(report_stuck(self, self, limits::kStuckMax + 1ms, 200ms));
}

TEST_CASE("overload is a problem only while it lasts", "[server][load]") {
  Pressure pressure;
  const ServerId server{"one"};
  Instant now{1h};
  const auto is_problem_after = [&](Duration time, const Load& load) {
    for (const auto until = now + time; now < until; now += 1s) pressure.on_report(server, load, now);
    return pressure.overload_of(server, now) != nullptr;
  };
  const Load slight{.turn = 300ms}, severe{.refuses = true};
  CHECK_FALSE(is_problem_after(20s, severe));
  CHECK_FALSE(is_problem_after(1min, slight));
  CHECK_FALSE(is_problem_after(20s, severe));
  CHECK(is_problem_after(20s, severe));
  CHECK(is_problem_after(5s, slight));
  CHECK_FALSE(is_problem_after(10s, slight));
}
