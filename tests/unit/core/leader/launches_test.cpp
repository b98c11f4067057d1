// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/leader/launches.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using leader::Launches;

namespace {

const auto kNoon = parse_rfc3339("2026-11-22T12:00:00Z").value();

// The machine beside a state that shows what it asked for, unless that gets lost.
struct Clockwork {
  Launches launches;
  Job job;
  WallTime wall = kNoon;
  Instant now{};

  explicit Clockwork(const std::string& spec, WallTime launched = kNoon) {
    job = test::JobBuilder("backup")
              .type("batch")
              .with([&](Job& j) { j.periodic.emplace().spec = spec; })
              .build();
    job.launched = launched;
  }
  void show() { launches.on_change({{}, JobChanged{std::make_shared<const Job>(job)}}, wall); }
  void pass(Duration time) {
    wall = wall + time;
    now += time;
  }
  // What is launched until nothing is due, each once the state shows the one before.
  std::vector<std::string> run() {
    std::vector<std::string> out;
    for (auto due = launches.take_due(now, wall); !due.empty(); due = launches.take_due(now, wall)) {
      REQUIRE(due.size() == 1);
      out.push_back(format_rfc3339(due[0].planned).substr(11, 8));
      job.launched = due[0].planned;
      show();
    }
    return out;
  }
};
using Times = std::vector<std::string>;

}  // namespace

TEST_CASE("a periodic job is launched when its time has come, once", "[leader][periodic]") {
  Clockwork c("*/10 * * * *");
  c.show();
  CHECK(c.run().empty());
  c.pass(10min - 1s);
  CHECK(c.run().empty());
  CHECK(c.launches.next_deadline(c.now, c.wall) == c.now + 1s);
  c.pass(1s);
  CHECK(c.run() == Times{"12:10:00"});
  CHECK(c.run().empty());
}

TEST_CASE("a launch that the state does not show is asked for again", "[leader][periodic]") {
  Clockwork c("*/10 * * * *");
  c.show();
  c.pass(10min);
  CHECK(c.launches.take_due(c.now, c.wall).size() == 1);
  c.show();  // something else changed
  CHECK(c.launches.take_due(c.now, c.wall).empty());
  c.launches.agenda.close_batch()(false, c.now);
  c.pass(10s);
  CHECK(c.run() == Times{"12:10:00"});
}

TEST_CASE("a new leader makes up for launches that were missed", "[leader][periodic]") {
  Clockwork c("*/10 * * * *");
  SECTION("one by one") {
    c.pass(35min);
    c.show();
    CHECK(c.run() == Times{"12:10:00", "12:20:00", "12:30:00"});
  }
  SECTION("but of many only the last") {
    c.pass(24h * 3 + 5min);
    c.show();
    CHECK(c.run() == Times{"12:00:00"});
    c.pass(5min);
    CHECK(c.run() == Times{"12:10:00"});
  }
}

TEST_CASE("clocks that are set double no launch and miss none", "[leader][periodic]") {
  Clockwork c("*/30 * * * *");
  c.show();
  SECTION("forward") {
    c.wall = c.wall + 1h;
    CHECK(c.run() == Times{"12:30:00", "13:00:00"});
  }
  SECTION("back") {
    c.pass(1h);
    CHECK(c.run() == Times{"12:30:00", "13:00:00"});
    c.wall = c.wall + -1h;
    c.show();
    c.pass(1h);
    CHECK(c.run().empty());
    c.pass(30min);
    CHECK(c.run() == Times{"13:30:00"});
  }
  SECTION("a clock that was years ahead does not hold the job up") {
    c.job.launched = kNoon + 24h * 1000;
    c.show();
    c.pass(30min);
    CHECK(c.run() == Times{"12:30:00"});
  }
}

TEST_CASE("stopped, disabled and parameterized jobs are not launched", "[leader][periodic]") {
  Clockwork c("* * * * *");
  c.show();
  SECTION("stopped") { c.job.stop = true; }
  SECTION("disabled") { c.job.periodic->enabled = false; }
  SECTION("parameterized") { c.job.parameterized.emplace(); }
  c.show();
  c.pass(1h);
  CHECK(c.run().empty());
  CHECK_FALSE(c.launches.next_deadline(c.now, c.wall));
}

TEST_CASE("of several schedules the earliest comes next", "[leader][periodic]") {
  Clockwork c("");
  c.job.periodic->specs = {"0 * * * *", "15 * * * *"};
  c.show();
  c.pass(75min);
  CHECK(c.run() == Times{"12:15:00", "13:00:00", "13:15:00"});
}
