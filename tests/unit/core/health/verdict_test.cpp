// SPDX-License-Identifier: MPL-2.0
#include "core/health/verdict.h"

#include <catch2/catch.hpp>

#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using Catch::Contains;
using test::AllocBuilder;
using test::JobBuilder;
using test::NodeBuilder;

namespace {

constexpr WallTime kPlaced{1'700'000'000'000'000'000};

TaskState runs() {
  TaskState task;
  task.state = TaskStatus::running;
  task.started_at = {kPlaced};
  return task;
}

void add_event(TaskState& task, const std::string& type, Duration at, const std::string& text = "") {
  auto& event = task.events.emplace_back();
  event.type = type;
  event.time = kPlaced + at;
  event.display_message = text;
  if (type == "Restarting") event.details["restart_reason"] = text;
}

// It exits a second after each start, and is started again a second later.
TaskState crashed(int times, const std::string& reason = "Restart within policy") {
  auto task = runs();
  for (int i = 0; i < times; ++i) {
    add_event(task, "Started", 2s * i);
    add_event(task, "Terminated", 2s * i + 1s, "Exit Code: 7");
    add_event(task, "Restarting", 2s * i + 1s, reason);
  }
  add_event(task, "Started", 2s * times);
  task.started_at = {kPlaced + 2s * times};
  task.restarts = static_cast<std::uint64_t>(times);
  return task;
}

TaskState failing_check() {
  auto task = runs();
  task.checks = {
      {.service = "shop", .check = "alive", .pending = false, .output = "status 503", .has_passed = true}};
  return task;
}

struct Judged {
  explicit Judged(JobBuilder builder)
      : job(builder.index(1, 1).with([](Job& j) { j.submit_time = kPlaced; }).share()) {
    state.put(node).put(job);
  }
  void put(std::uint64_t n, const TaskState& task, ClientStatus status = ClientStatus::running,
           JobPtr of = nullptr) {
    state.put(AllocBuilder(of ? of : job, node, n)
                  .id(test::uuid(100 + n))
                  .client(status)
                  .index(20 + n, 20 + n)
                  .with([&](Allocation& alloc) {
                    alloc.node_name = "c1";
                    alloc.create_time = kPlaced;
                    alloc.modify_time = task.started_at.at;
                    alloc.task_states = TaskStates{{"server", task}};
                  })
                  .share());
  }
  health::Verdict at(Duration time) const { return health::judge(state, *job, kPlaced + time); }

  test::MemoryState state;
  NodePtr node = NodeBuilder(1).share();
  JobPtr job;
};

}  // namespace

TEST_CASE("failing checks degrade a job, and take it down when no instance passes", "[health]") {
  Judged web(JobBuilder("web").count(3));
  for (std::uint64_t n = 0; n < 3; ++n) web.put(n, runs());
  CHECK(web.at(1min).health == Health::healthy);
  CHECK(web.at(1min).causes.empty());
  web.put(1, failing_check());
  CHECK(health_text(web.at(1min)) == "degraded (2 of 3)");
  CHECK(web.at(1min).reason == "check \"alive\" of service shop fails: status 503");
  CHECK(web.at(1min).causes.at(0).alloc.text == test::uuid(101));
  web.put(0, failing_check());
  web.put(2, failing_check());
  CHECK(web.at(1min).health == Health::down);
  CHECK(web.at(1min).failing_checks == 3);
}

TEST_CASE("a check may fail for a moment after the start, and the verdict says until when", "[health]") {
  Judged web{JobBuilder("web")};
  web.put(0, failing_check());
  const auto early = web.at(1s);
  CHECK(early.health == Health::deploying);
  REQUIRE(early.changes_at);
  CHECK(web.at(*early.changes_at - kPlaced).health == Health::down);
}

TEST_CASE("a crash loop lasts while the task runs between its crashes, until it has run for long",
          "[health]") {
  Judged web{JobBuilder("web")};
  web.put(0, crashed(1));
  CHECK(web.at(3s).health == Health::healthy);
  web.put(0, crashed(2));
  CHECK(web.at(5s).health == Health::crash_loop);
  CHECK_THAT(web.at(5s).reason, Contains("Exit Code: 7"));
  CHECK(web.at(5s).causes.at(0).restarts == 2);
  const auto reason = web.at(5s).reason;
  web.put(0, crashed(3));
  CHECK(web.at(7s).reason == reason);  // or each crash would be an entry in the log
  CHECK(web.at(2min).health == Health::healthy);
}

TEST_CASE("restarts that were asked for are no crash loop", "[health]") {
  Judged web{JobBuilder("web")};
  web.put(0, crashed(3, ""));
  CHECK(web.at(7s).health == Health::healthy);
}

TEST_CASE("a task that waits for a template's data blocks its job", "[health]") {
  Judged web{JobBuilder("web")};
  TaskState task;
  add_event(task, "Template", 3s, "Missing: nomad.var.block(nomad/jobs/web)");
  web.put(0, task, ClientStatus::pending);
  CHECK(web.at(4s).health == Health::blocked);
  CHECK_THAT(web.at(4s).reason, Contains("nomad/jobs/web"));
}

TEST_CASE("a template's change is named if the trouble follows it closely", "[health]") {
  Judged web{JobBuilder("web")};
  auto task = crashed(2);
  const auto before = GENERATE(Duration(1s), Duration(1h));
  task.template_change = {kPlaced + -before, {"variable nomad/jobs/web"}};
  web.put(0, task);
  CHECK(web.at(5s).reason.ends_with("after a change of variable nomad/jobs/web") == (before == 1s));
}

TEST_CASE("a lost allocation counts until another has its name", "[health]") {
  Judged web(JobBuilder("web").count(2));
  web.put(0, runs());
  web.put(1, runs(), ClientStatus::lost);
  CHECK(web.at(1min).node_lost);
  CHECK(web.at(1min).reason == "node c1 sends no heartbeats");
  web.state.put(AllocBuilder(web.job, web.node, 1)
                    .id(test::uuid(200))
                    .client(ClientStatus::running)
                    .index(30, 30)
                    .with([](Allocation& alloc) {
                      alloc.task_states = TaskStates{{"server", runs()}};
                    })
                    .share());
  CHECK(web.at(1min).health == Health::healthy);
}

TEST_CASE("a job without a node is blocked, and names the package that the nodes lack", "[health]") {
  Judged web(JobBuilder("web").task("server").with([](Job& j) { j.groups[0].tasks[0].driver = "docker"; }));
  web.state.put(test::EvalBuilder(1, *web.job)
                    .status(EvalStatus::blocked)
                    .with([](Evaluation& eval) {
                      auto& metric = eval.failed_groups["web"];
                      metric.nodes_evaluated = metric.nodes_filtered =
                          metric.constraint_filtered["missing drivers"] = 1;
                    })
                    .share());
  CHECK(web.at(1s).health == Health::blocked);
  CHECK_THAT(web.at(1s).reason,
             Contains("no node has the driver docker (Debian package docker.io, or crun)"));
}

TEST_CASE("a periodic job is judged by the last run that has ended", "[health]") {
  Judged nightly(
      JobBuilder("nightly").type("batch").with([](Job& j) { j.periodic.emplace().spec = "@daily"; }));
  const auto run = [&](std::uint64_t n, bool fails) {
    const auto child = JobBuilder("nightly/periodic-" + std::to_string(n))
                           .type("batch")
                           .index(10 + n, 10 + n)
                           .with([](Job& j) {
                             j.parent_id = "nightly";
                             j.status = JobStatus::dead;
                           })
                           .share();
    auto task = runs();
    task.state = TaskStatus::dead;
    task.failed = fails;
    add_event(task, "Terminated", 1s, fails ? "Exit Code: 2" : "Exit Code: 0");
    nightly.state.put(child);
    nightly.put(n, task, fails ? ClientStatus::failed : ClientStatus::complete, child);
  };
  CHECK(nightly.at(1min).health == Health::healthy);
  run(1, true);
  CHECK(nightly.at(1min).health == Health::last_run_failed);
  CHECK(nightly.at(1min).reason == "nightly/periodic-1: task server failed: Exit Code: 2");
  run(2, false);
  CHECK(nightly.at(1min).health == Health::healthy);
}

TEST_CASE("a stopped job needs no attention, whatever became of its tasks", "[health]") {
  Judged web(JobBuilder("web").stopped());
  web.put(0, crashed(3));
  CHECK(web.at(7s).health == Health::stopped);
}

TEST_CASE("a routed port may open slowly, unless the service's own check says that it is ready", "[health]") {
  const bool checked = GENERATE(false, true);
  Judged web(JobBuilder("web").count(1).with([&](Job& job) {
    auto& service = job.groups.at(0).services.emplace_back();
    service.port_label = "80";
    service.ingress = {{.host = "shop.example.com"}};
    if (checked) service.checks.emplace_back().type = CheckType::script;
  }));
  auto task = runs();
  task.checks = {{.service = "shop", .check = "listens", .output = "refused"}};
  web.put(0, task);
  CHECK(!web.at(40s).problem);
  CHECK(web.at(50s).problem.has_value() == checked);
  CHECK(web.at(6min).problem.value().cause == health::CauseKind::port_closed);
}

TEST_CASE("the problem of a Compose project names what is down, and Compose's keys", "[health]") {
  Judged shop(JobBuilder("shop").count(1).with([](Job& job) {
    job.meta["compose_project"] = "shop";
    auto idle = job.groups.at(0);
    idle.name = "idle";
    idle.count = 0;
    job.groups.push_back(idle);
  }));
  shop.put(0, failing_check());
  const auto problem = shop.at(1min).problem.value();
  CHECK(problem.groups == std::vector{shop.job->groups[0].name});
  CHECK_THAT(problem.remedy, Contains("healthcheck") && Contains("nomad compose logs -p shop server"));
}
