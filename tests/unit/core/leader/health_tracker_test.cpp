// SPDX-License-Identifier: MPL-2.0
#include "core/leader/health_tracker.h"

#include <catch2/catch.hpp>

#include "core/model/alloc/job_health.h"
#include "core/model/settings/cluster_level.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;

namespace {

struct Tracked {
  void apply(Fact fact) {
    const Change change{Index{++index}, std::move(fact)};
    state.apply({change});
    tracker.on_change(change, now);
  }
  void store(Record record) {
    if (record.kind == RecordKind::job_health) record.contents.value = *from_json<JobHealth>(record.doc.text);
    apply(RecordChanged{std::make_shared<const Record>(std::move(record))});
  }
  JobPtr add_job(const std::string& id, std::int64_t count) {
    const auto job = test::JobBuilder(id).count(count).share();
    apply(JobChanged{job});
    return job;
  }
  void report(const JobPtr& job, std::uint64_t n, bool passes) {
    TaskState task;
    task.state = TaskStatus::running;
    if (!passes) task.checks = {{.service = "s", .check = "c", .pending = false, .output = ""}};
    apply(AllocChanged{test::AllocBuilder(job, node, n)
                           .id(test::uuid(n))
                           .client(ClientStatus::running)
                           .with([&](Allocation& alloc) {
                             alloc.create_time = alloc.modify_time = WallTime{1};
                             alloc.task_states = TaskStates{{"server", task}};
                           })
                           .share()});
  }
  // Returns the number of entries that it proposed.
  int run(Duration time, bool lose_them = false) {
    int entries = 0;
    const auto end = now + time;
    for (auto next = tracker.next_deadline(); next && *next <= end; next = tracker.next_deadline()) {
      now = std::max(now, *next);
      const auto out =
          tracker.advance(state, now, WallTime{1'700'000'000'000'000'000} + now.time_since_epoch(), problems);
      tracker.agenda.close_batch()(!lose_them, now);
      entries += !out.records.empty();
      if (!lose_them)
        for (const auto& record : out.records) store(record);
    }
    now = end;
    return entries;
  }

  test::MemoryState state;
  leader::HealthTracker tracker;
  leader::ProblemTracker problems;
  NodePtr node = test::NodeBuilder(1).share();
  Instant now{1h};
  std::uint64_t index = 1;
};

}  // namespace

TEST_CASE("10,000 allocations with steady checks write nothing, also under a new leader",
          "[leader][health]") {
  Tracked w;
  w.store(level_record(kLevel3));
  const auto job = w.add_job("web", 10'000);
  for (std::uint64_t n = 0; n < 10'000; ++n) w.report(job, n, n != 7);
  CHECK(w.run(5s) == 1);
  CHECK(stored_health(w.state, key(*job))->ready == 9'999);
  CHECK(w.run(1h) == 0);
  CHECK(!w.tracker.next_deadline());
  w.tracker.rebuild(w.state, w.now);
  CHECK(w.run(1h) == 0);
}

TEST_CASE("verdicts that change together are one entry, which is proposed again if it is lost",
          "[leader][health]") {
  Tracked w;
  w.store(level_record(kLevel3));
  for (std::uint64_t n = 0; n < 50; ++n) w.report(w.add_job("job" + std::to_string(n), 1), n, false);
  CHECK(w.run(2s, true) == 1);
  CHECK(w.run(1min) == 1);
  CHECK(stored_health(w.state, {"default", {"job49"}})->health == Health::down);
}
