// SPDX-License-Identifier: MPL-2.0
// Slow starts, long waits, hidden faults and wrong clocks, as the verdict sees them.
#include <catch2/catch.hpp>

#include "core/health/leads.h"
#include "core/model/alloc/task_clock.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using Catch::Contains;
using health::CauseKind;
using test::JobBuilder;

namespace {

constexpr WallTime kBegun{1'700'000'000'000'000'000};

TaskEvent event_at(const std::string& type, Duration at, std::map<std::string, std::string> details = {}) {
  return {type, kBegun + at, type, std::move(details)};
}

TaskState started_at(Duration at) {
  TaskState task;
  task.state = TaskStatus::running;
  task.started_at = {kBegun + at};
  task.events = {event_at("Started", at)};
  return task;
}

TaskState unanswering(bool has_passed) {
  auto task = started_at(0s);
  task.checks = {
      {.service = "shop", .check = "page", .pending = false, .output = "", .has_passed = has_passed}};
  return task;
}

struct Waiting {
  explicit Waiting(JobBuilder builder)
      : job(builder.index(1, 1).with([](Job& j) { j.submit_time = kBegun; }).share()) {
    state.put(node).put(job);
  }
  Allocation alloc(const TaskStates& tasks, Duration reported = 0s, JobPtr of = nullptr) {
    ++made;
    auto out = test::AllocBuilder(of ? of : job, node)
                   .id(test::uuid(made))
                   .client(ClientStatus::running)
                   .index(made, made)
                   .build();
    out.create_time = kBegun;
    out.modify_time = kBegun + reported;
    out.task_states = tasks;
    return out;
  }
  void put(const Allocation& one) { state.put(std::make_shared<const Allocation>(one)); }
  health::Verdict at(Duration time) const { return health::explain(state, *job, kBegun + time); }
  std::string cause(Duration time) const {
    const auto problem = at(time).problem;
    return problem ? std::string(to_word(problem->cause)) : "none";
  }

  test::MemoryState state;
  NodePtr node = test::NodeBuilder(1).share();
  JobPtr job;
  std::uint64_t made = 100;
};

}  // namespace

TEST_CASE("a first start has its healthy_deadline, unless its check has passed before", "[health]") {
  const bool has_passed = GENERATE(false, true);
  Waiting web{JobBuilder("web")};
  web.put(web.alloc({{"server", unanswering(has_passed)}}));
  CHECK(web.cause(1min) == (has_passed ? "check_failing" : "none"));
  CHECK(web.cause(6min) == "check_failing");
}

TEST_CASE("a node's clock changes no verdict", "[health]") {
  const auto off = GENERATE(Duration(-1h), Duration(0s), Duration(1h));
  Waiting web{JobBuilder("web")};
  auto task = unanswering(true);
  task.started_at = {kBegun + 10min + off};
  task.events = {event_at("Started", 10min + off)};
  TaskStates reported{{"server", task}};
  measure_lag(reported, {}, kBegun + 10min);
  auto alloc = web.alloc(reported, 10min);
  web.put(alloc);
  CHECK(web.cause(10min + 2s) == "none");
  measure_lag(reported, alloc.task_states, kBegun + 20min);  // a later report without a new event
  alloc.task_states = reported;
  alloc.modify_time = kBegun + 20min;
  web.put(alloc);
  CHECK(web.cause(20min) == "check_failing");
}

TEST_CASE("a check is not blamed while the image is pulled", "[health]") {
  Waiting web{JobBuilder("web")};
  auto task = unanswering(false);
  task.state = TaskStatus::pending;
  task.events = {event_at("Driver", 0s)};
  web.put(web.alloc({{"server", task}}));
  CHECK(web.at(1min).reason == "task server has not started: it is being fetched or prepared");
  CHECK(web.cause(1min) == "none");
  CHECK(web.cause(6min) == "start_stuck");
}

TEST_CASE("a prestart task that outlasts the deadline is named", "[health]") {
  Waiting web(JobBuilder("web").task("server").task("migrate").with([](Job& j) {
    j.groups[0].tasks.back().lifecycle = Lifecycle{LifecycleHook::prestart, false};
  }));
  TaskState main;
  main.events = {event_at("Received", 0s)};
  web.put(web.alloc({{"migrate", started_at(0s)}, {"server", main}}));
  CHECK(web.cause(1min) == "none");
  CHECK(web.cause(6min) == "prestart_stuck");
  CHECK_THAT(web.at(6min).reason, Contains("migrate"));
}

TEST_CASE("a crash every 20 minutes is a problem between the crashes, and is remembered later", "[health]") {
  Waiting web{JobBuilder("web")};
  auto task = started_at(40min);
  task.restarts = 2;
  const std::string cause = GENERATE("crash", "interruption");
  task.events = {event_at("Started", 0s), event_at("Restarting", 20min, {{"cause", cause}}),
                 event_at("Started", 20min), event_at("Restarting", 40min, {{"cause", cause}}),
                 event_at("Started", 40min)};
  web.put(web.alloc({{"server", task}}, 40min));
  CHECK(web.cause(59min) == (cause == "crash" ? "recurring_crash" : "none"));
  CHECK(web.cause(81min) == "none");
  CHECK(web.at(81min).leads.size() == (cause == "crash" ? 1 : 0));
}

TEST_CASE("the conditions of a running task are problems", "[health]") {
  const auto [kind, cause] =
      GENERATE(table<ConditionKind, std::string>({{ConditionKind::oom_kills, "child_oom_killed"},
                                                  {ConditionKind::cpu_throttled, "throttled"},
                                                  {ConditionKind::process_stopped, "process_stopped"},
                                                  {ConditionKind::template_source, "template_stale"}}));
  Waiting web{JobBuilder("web")};
  auto task = started_at(0s);
  task.conditions = {{.kind = kind, .detail = "so it is"}};
  web.put(web.alloc({{"server", task}}));
  CHECK(web.cause(1min) == cause);
  CHECK(web.at(1min).reason == "task server: so it is");
}

TEST_CASE("an update may take the last instance for a moment only", "[health]") {
  Waiting web(JobBuilder("web").with([](Job& j) { j.version = 1; }));
  auto old = web.alloc({});
  old.job_version = 0;
  old.desired_status = DesiredStatus::stop;
  old.client_status = ClientStatus::complete;
  auto next = web.alloc({{"server", unanswering(false)}});
  next.job_version = 1;
  next.previous_allocation = old.id;
  web.put(old);
  web.put(next);
  CHECK(web.cause(15s) == "none");
  CHECK(web.cause(25s) == "update_outage");
}

TEST_CASE("a schedule that never comes, and a run that hangs while launches are skipped", "[health]") {
  const auto periodic = [](const char* spec) {
    return JobBuilder("tick").type("batch").with([spec](Job& j) {
      j.periodic.emplace().spec = spec;
      j.periodic->prohibit_overlap = true;
    });
  };
  CHECK(Waiting(periodic("0 3 30 2 *")).cause(1s) == "never_scheduled");
  Waiting tick(periodic("* * * * *"));
  const auto run = JobBuilder("tick/periodic-1")
                       .type("batch")
                       .index(5, 5)
                       .with([](Job& j) { j.parent_id = "tick"; })
                       .share();
  tick.state.put(run);
  tick.put(tick.alloc({{"server", started_at(0s)}}, 0s, run));
  CHECK(tick.cause(55s) == "none");
  CHECK(tick.cause(3min) == "run_stuck");
}

TEST_CASE("a broken job names the stopped job that it needs", "[health]") {
  Waiting web(JobBuilder("web").with([](Job& j) { j.after = {"db:healthy"}; }));
  web.put(web.alloc({{"server", unanswering(true)}}));
  web.state.put(JobBuilder("db").share());
  CHECK(web.at(1min).leads.empty());
  web.state.put(JobBuilder("db").stopped().share());
  CHECK(web.at(1min).leads.at(0).text == "job db, which it names in `after`, was stopped");
}

TEST_CASE("a job that seems well names the stopped job whose service its template reads", "[health]") {
  Waiting web(JobBuilder("web").task("server").with([](Job& j) {
    j.groups[0].tasks[0].templates.emplace_back().data = R"({{ range nomadService "db" }}x{{ end }})";
  }));
  web.put(web.alloc({{"server", started_at(0s)}}));
  const auto db = [] {
    return JobBuilder("db").task("server").with(
        [](Job& j) { j.groups[0].services.emplace_back().name = "db"; });
  };
  web.state.put(db().share());
  CHECK(web.at(1min).leads.empty());
  web.state.put(db().stopped().share());
  CHECK(web.cause(1min) == "none");
  CHECK(web.at(1min).leads.at(0).text == "job db, whose service db it uses, was stopped");
}

TEST_CASE("a remedy quotes a job's name for the shell", "[health]") {
  Waiting web{JobBuilder("it's;$(x)")};
  web.put(web.alloc({{"server", unanswering(true)}}));
  CHECK_THAT(web.at(10min).problem.value().remedy, Catch::Contains(R"('it'\''s;$(x)')"));
}

TEST_CASE("a job that finds no node names the ineligible ones that it could use", "[health]") {
  const bool in_reach = GENERATE(false, true);
  Waiting web(JobBuilder("web").with([](Job& j) { j.datacenters = {"east*"}; }));
  Evaluation blocked;
  blocked.id = {test::uuid(7)};
  blocked.ns = web.job->ns;
  blocked.job_id = web.job->id;
  blocked.status = EvalStatus::blocked;
  blocked.failed_groups[web.job->groups[0].name] = {};
  web.state.put(std::make_shared<const Evaluation>(blocked));
  web.state.put(test::NodeBuilder(2)
                    .with([&](Node& node) {
                      node.name = "c2";
                      node.datacenter = in_reach ? "east1" : "west1";
                      node.eligibility = Eligibility::ineligible;
                    })
                    .share());
  REQUIRE(web.cause(1min) == "unplaced");
  CHECK(web.at(1min).leads.at(0).text.starts_with("node c2, ") == in_reach);
}
