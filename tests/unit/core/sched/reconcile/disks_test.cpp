// SPDX-License-Identifier: MPL-2.0
// The hand-over of a migrating disk is cut short.
#include <catch2/catch.hpp>

#include "core/client/task_events.h"
#include "core/features/machines/removal/stranded.h"
#include "core/health/verdict.h"
#include "core/leader/gc.h"
#include "core/model/alloc/hand_over.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/rpc/assignment_stream.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;

namespace {

// An update has moved the job to another node, where it has not started yet.
struct HandingOver : test::SmallCluster {
  JobPtr job;
  AllocPtr source, target;

  HandingOver() {
    state().apply({{Index{1}, RecordChanged{std::make_shared<const Record>(level_record(kLevel5))}}});
    add(test::NodeBuilder(1).meta("rack", "a"));
    add(test::NodeBuilder(2).meta("rack", "b"));
    submit("a");
    source = live(*job).at(0);
    start(source, "Building Task Directory");
    submit("b");
    set_client(source->id, ClientStatus::complete);
    target = live(*job).at(0);
  }
  void submit(const char* rack, std::int64_t count = 1, bool stop = false) {
    job = add(test::JobBuilder("db").group("store", count).task("server").with([&](Job& j) {
      j.groups[0].ephemeral_disk.emplace().migrate = true;
      j.constraints.push_back({"${meta.rack}", rack, "="});
      j.stop = stop;
    }));
    run(*job);
  }
  void start(const AllocPtr& alloc, const std::string& note) {
    TaskState task;
    task.state = TaskStatus::running;
    task.started_at = {now()};
    client::events::append(task, client::events::setup(note, now()));
    for (std::size_t i = 0; i < 2 * limits::kTaskEventsKept; ++i)
      client::events::append(task, client::events::setup("later", now()));
    change(alloc->id, [&](Allocation& a) {
      a.client_status = ClientStatus::running;
      a.create_time = now();
      a.task_states = TaskStates{{"server", task}};
    });
  }
  bool collects_source() {
    return std::ranges::any_of(
        leader::collect(core_job::kForceGc, state(), now(), {}), [&](const Event& event) {
          const auto* reaped = event.get_if<Reaped>();
          return reaped != nullptr && std::ranges::count(reaped->allocs, source->id) > 0;
        });
  }
};

}  // namespace

TEST_CASE("a job that is stopped while its disk is copied gets that disk at its next start",
          "[sched][disk]") {
  HandingOver w;
  SECTION("stopped") { w.submit("b", 1, true); }
  SECTION("scaled to zero") { w.submit("b", 0); }
  w.submit("b");
  const auto holder = data_holder(*w.live(*w.job).at(0), w.state());
  REQUIRE(holder);
  CHECK(holder->id == w.source->id);
  CHECK(!w.collects_source());
}

TEST_CASE("a disk that a replacement has started without is kept and reported", "[sched][disk]") {
  HandingOver w;
  const bool left = GENERATE(true, false);
  w.start(w.target, left ? kDataNodeGone : "Migrated the data");
  CHECK(w.collects_source() == !left);
  server::WatchAssignment watch;
  watch.node = w.source->node_id;
  CHECK(server::AssignmentStream(watch).next(w.state(), "")->kept.empty() == !left);
  CHECK(server::check_nothing_lost(server::stranded_by(w.state(), w.source->node_id)).ok() == !left);
  const auto problem = health::judge(w.state(), *w.job, w.now()).problem;
  REQUIRE(problem.has_value() == left);
  if (left) CHECK_THAT(problem->detail, Catch::Contains(w.source->id.text.substr(0, 8)));
  CHECK(!health::judge(w.state(), *w.job, w.now() + 24h).problem);
}
