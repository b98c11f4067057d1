// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/base/limits.h"
#include "store/state/tables/row_digest.h"
#include "tests/support/printers.h"
#include "tests/unit/store/state/reading.h"

using namespace core;
using namespace core::model;
using test::facts;
using test::Scene;

TEST_CASE("what a client reports leaves the servers' index of the allocation alone", "[state]") {
  Scene s;
  const auto placed = s.done(s.placing(1));
  auto report = s.reporting(1, ClientStatus::running);
  report.allocs[0].client_description = "Tasks are running";
  report.allocs[0].task_states["server"].state = TaskStatus::running;
  const auto index = s.done(report);
  const auto alloc = s.alloc(1);
  CHECK(alloc->client_status == ClientStatus::running);
  CHECK(alloc->client_description == "Tasks are running");
  CHECK(alloc->modify_index == index);
  CHECK(alloc->modify_time == s.feed.time());
  CHECK(alloc->alloc_modify_index == placed);
  const auto changes = facts<AllocChanged>(s.changes);
  REQUIRE(changes.size() == 1);
  CHECK_FALSE(changes[0].server_side);
}

TEST_CASE("a report changes its allocation in place, unless an earlier change refers to it", "[state]") {
  Scene s;
  const auto unwritten = [&](const Event& event) {
    const auto entry = s.feed.entry(event);
    return facts<AllocChanged>(s.state.advance({&entry, 1}).value().changes).at(0).alloc;
  };
  const std::weak_ptr placed = unwritten(s.placing(1));
  const auto running = unwritten(s.reporting(1, ClientStatus::running));
  CHECK(running == placed.lock());
  const auto complete = unwritten(s.reporting(1, ClientStatus::complete));
  CHECK(running->client_status == ClientStatus::running);
  CHECK(complete->client_status == ClientStatus::complete);
  CHECK(s.view().summary(s.key)->summary.at("api").running == 0);
  CHECK(s.view().summary(s.key)->summary.at("api").complete == 1);
}

TEST_CASE("a report writes only its own columns, and not the document", "[state]") {
  test::Reading r;
  auto& s = r.scene;
  s.done(s.placing(1));
  auto db = store::Connection::open(r.path, {.access = store::Access::read_write}).value();
  for (const std::string write : {"UPDATE OF desired_status, alloc_modify_index, next_allocation ON alloc",
                                  "INSERT ON alloc", "INSERT ON alloc_doc", "UPDATE ON alloc_doc"})
    REQUIRE(db.execute("CREATE TRIGGER \"" + write + "\" BEFORE " + write +
                       " BEGIN SELECT RAISE(ABORT, 'written'); END")
                .ok());
  auto report = s.reporting(1, ClientStatus::running);
  report.allocs[0].client_description = "Tasks are running";
  report.allocs[0].task_states["server"].state = TaskStatus::running;
  report.allocs[0].health.healthy = true;
  s.done(report);
  CHECK(store::state::check_rows(db).ok());
  const auto stop = s.feed.entry(s.stopping(1));
  CHECK_FALSE(s.state.apply({&stop, 1}).ok());  // the triggers work
}

TEST_CASE("a report and a stop in one transaction are both written", "[state]") {
  test::Reading r;
  auto& s = r.scene;
  s.done(s.placing(1));
  std::vector<Event> events{s.reporting(1, ClientStatus::running), s.stopping(1)};
  if (GENERATE(false, true)) std::swap(events[0], events[1]);
  const std::vector entries{s.feed.entry(events[0]), s.feed.entry(events[1])};
  REQUIRE(s.state.apply(entries).ok());
  CHECK(store::state::check_rows(r.reader).ok());
  CHECK(r.reader.get_text("SELECT desired_status || ' ' || client_status FROM alloc").value() ==
        "stop running");
}

TEST_CASE("reports on unknown allocations are dropped", "[state]") {
  Scene s;
  s.done(s.reporting(9, ClientStatus::running));
  CHECK(s.alloc(9) == nullptr);
  CHECK(s.changes.empty());
}

TEST_CASE("a late report does not bring back what has ended", "[state]") {
  Scene s;
  s.done(s.placing(1));
  const auto end = GENERATE(ClientStatus::complete, ClientStatus::failed);
  s.done(s.reporting(1, ClientStatus::running));
  s.done(s.reporting(1, end));
  s.done(s.reporting(1, ClientStatus::running));
  CHECK(s.alloc(1)->client_status == end);
}

TEST_CASE("task events are capped at the newest ten and readable", "[state]") {
  Scene s;
  s.done(s.placing(1));
  auto report = s.reporting(1, ClientStatus::running);
  for (int i = 0; i < 13; ++i)
    report.allocs[0].task_states["server"].events.push_back({"Started", {test::kEpoch.ns + i}, "", {}});
  s.done(report);
  const auto events = s.alloc(1)->task_states.unpack().at("server").events;
  REQUIRE(events.size() == core::limits::kTaskEventsKept);
  CHECK(events.front().time.ns == test::kEpoch.ns + 3);
  CHECK_FALSE(events.front().display_message.empty());
}

TEST_CASE("a job is dead when its last allocation has ended and nothing is to be scheduled", "[state]") {
  Scene s;
  s.done(s.placing(1));
  s.done(s.ending(1));
  CHECK(s.job()->status == JobStatus::running);
  s.done(s.reporting(1, ClientStatus::complete));
  CHECK(s.job()->status == JobStatus::dead);

  SECTION("a new evaluation makes it pending") {
    s.done(EvalsUpdated{{s.eval_of(2)}});
    CHECK(s.job()->status == JobStatus::pending);
  }
}

TEST_CASE("transitions are merged, and those of unknown allocations refused", "[state]") {
  Scene s;
  const auto placed = s.done(s.placing(1));
  AllocTransitionsSet event;
  event.allocs[s.alloc(1)->id].migrate = true;
  event.evals = {s.eval_of(2)};
  const auto index = s.done(event);
  CHECK(index > placed);
  CHECK(s.alloc(1)->desired_transition.migrate == true);
  CHECK(s.alloc(1)->alloc_modify_index == index);
  CHECK(s.eval(2) != nullptr);

  AllocTransitionsSet more;
  more.allocs[s.alloc(1)->id].reschedule = true;
  s.done(more);
  CHECK(s.alloc(1)->desired_transition.migrate == true);
  CHECK(s.alloc(1)->desired_transition.reschedule == true);

  AllocTransitionsSet unknown;
  unknown.allocs[AllocId{"gone"}].migrate = true;
  CHECK(s.refused(unknown).code == Errc::not_found);
}
