// SPDX-License-Identifier: MPL-2.0
// Causes that are specific: exits with 0, logins, releases, routes and disks.
#include <catch2/catch.hpp>

#include "core/health/leads.h"
#include "core/health/machines.h"
#include "core/health/problems.h"
#include "core/health/waits.h"
#include "core/model/alloc/kept_container.h"
#include "core/model/alloc/task_end.h"
#include "core/model/job/properties.h"
#include "core/model/node/disk_report.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/server_conditions.h"
#include "core/server/cluster/problems.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using Catch::Contains;
using health::CauseKind;

namespace {

constexpr WallTime kReleased{1'700'000'000'000'000'000};

// The task has ended three times, each after `run`, and runs again.
TaskState ending(const char* code, Duration run, const char* before_end = nullptr) {
  TaskState task;
  auto at = kReleased;
  for (int i = 0; i < 3; ++i, at = at + run + 1s) {
    task.events.push_back({"Started", at, "", {}});
    if (before_end != nullptr) task.events.push_back({before_end, at + run, "", {}});
    task.events.push_back({"Terminated", at + run, "ended", {{"exit_code", code}, {"signal", "0"}}});
    task.events.push_back({"Restarting", at + run, "", {{"restart_reason", "Restart within policy"}}});
  }
  task.events.push_back({"Started", at, "", {}});
  task.state = TaskStatus::running;
  task.started_at = {at};
  task.restarts = 3;
  return task;
}

struct Shop {
  explicit Shop(
      const std::function<void(Job&)>& change = [](Job&) {}, FeatureLevel level = kLevel6)
      : job(test::JobBuilder("shop")
                .task("server")
                .index(1, 1)
                .with([&](Job& j) {
                  j.submit_time = kReleased;
                  change(j);
                })
                .share()) {
    state.put(node).put(job);
    store(level_record(level));
  }
  void store(const Record& record) {
    state.apply({{Index{++index}, RecordChanged{server::stored_record(record)}}});
  }
  AllocId run(const TaskState& task, std::size_t group = 0, ClientStatus status = ClientStatus::running) {
    auto alloc =
        test::AllocBuilder(job, node).id(test::uuid(++index)).client(status).index(index, index).build();
    alloc.task_group = job->groups.at(group).name;
    alloc.name = "shop." + alloc.task_group + "[0]";
    alloc.create_time = kReleased;
    now = alloc.modify_time = std::max(kReleased, task.started_at.at);
    alloc.task_states = TaskStates{{"server", task}};
    state.put(std::make_shared<const Allocation>(alloc));
    return alloc.id;
  }
  NodePtr fill_disk(const DiskReport& report, Duration since = 0s) {
    auto changed = *node;
    changed.conditions = {
        {ConditionKind::disk_full, false, "/data", "as the node says", {kReleased + since}}};
    report.put_into(changed);
    state.put(node = std::make_shared<const Node>(changed));
    return node;
  }
  health::Verdict verdict() const { return health::explain(state, *job, now + 1s); }
  std::vector<health::Suspicion> of_node() const { return health::node_problems(state, *node, {}, now).all; }

  test::MemoryState state;
  NodePtr node = test::NodeBuilder(1).share();
  JobPtr job;
  std::uint64_t index = 100;
  WallTime now = kReleased;
};

void route_to(TaskGroup& group, const std::string& host) {
  auto& service = group.services.emplace_back();
  service.port_label = "8080";
  service.ingress = {{.host = host}};
}

TaskState steady() {
  TaskState task;
  task.state = TaskStatus::running;
  task.started_at = {kReleased};
  return task;
}

}  // namespace

TEST_CASE("a worker that exits with 0 after its work has not crashed", "[health]") {
  const auto is_problem = [](const TaskState& task, bool routed = false) {
    Shop shop([&](Job& job) {
      if (routed) route_to(job.groups[0], "shop");
    });
    shop.run(task);
    CHECK(shop.verdict().leads.empty() != shop.verdict().problem.has_value());
    return shop.verdict().problem.has_value();
  };
  CHECK_FALSE(is_problem(ending("0", 3s)));
  CHECK_FALSE(is_problem(ending("0", 20min)));
  CHECK_FALSE(is_problem(ending("0", 20s), true));
  auto trimmed = ending("0", 3s);
  trimmed.events.erase(trimmed.events.begin(), trimmed.events.begin() + 2);
  CHECK_FALSE(is_problem(trimmed));

  CHECK(is_problem(ending("1", 3s)));
  CHECK(is_problem(ending("0", 50ms)));
  CHECK(is_problem(ending("0", 3s), true));
  CHECK(is_problem(ending("0", 3s, "Restart Signaled")));  // for a failing check
  auto held_back = ending("0", 3s);
  held_back.events.pop_back();
  held_back.events.back().details["start_delay"] = std::to_string(Duration(20min).count());
  held_back.state = TaskStatus::pending;
  CHECK(is_problem(held_back));
}

TEST_CASE("a refused login has its own cause", "[health]") {
  Shop shop([](Job& job) {
    job.meta["compose_project"] = "shop";
    job.groups[0].tasks[0].driver = "docker";
    job.groups[0].tasks[0].config["image"] = {R"("ghcr.io/ann/shop:1")"};
  });
  TaskState task;
  task.failed = true;
  task.events = {
      {"Driver Failure", kReleased, "401", {{"driver_error", "401"}, {kLoginRefusedDetail, "true"}}}};
  shop.run(task, 0, ClientStatus::failed);
  const auto problem = shop.verdict().problem.value();
  CHECK(problem.cause == CauseKind::login_refused);
  CHECK_THAT(problem.remedy, Contains("`nomad registry login ghcr.io`"));
}

TEST_CASE("a problem names the release that it has followed, and no later one", "[health]") {
  Shop shop([](Job& job) { job.version = 3; });
  shop.run(ending("1", 3s));
  auto problem = shop.verdict().problem.value();
  CHECK_THAT(problem.detail, Contains("release of version 3"));
  CHECK_THAT(health::describe(problem, shop.state, shop.now), Contains("release of version 3"));
  problem.since = {kReleased + GENERATE(Duration(-1min), Duration(1h))};
  shop.store(health::problem_record(problem));
  CHECK_THAT(shop.verdict().problem.value().detail, !Contains("release"));
}

TEST_CASE("the remedy for a release that has failed to deploy is its revert", "[health]") {
  const std::uint64_t version = GENERATE(0, 3);
  const auto status = GENERATE(DeploymentStatus::failed, DeploymentStatus::successful);
  Shop shop([&](Job& job) { job.version = version; });
  shop.run(ending("1", 3s));
  Deployment deployment;
  deployment.id = {test::uuid(7)};
  deployment.job_id = shop.job->id;
  deployment.job_version = version;
  deployment.job_create_index = shop.job->create_index;
  deployment.status = status;
  shop.state.put(std::make_shared<const Deployment>(deployment));
  const auto remedy = shop.verdict().problem.value().remedy;
  CHECK(remedy.contains("`nomad job revert -now shop`") ==
        (version > 0 && status == DeploymentStatus::failed));
  CHECK_THAT(remedy, Catch::EndsWith("nomad job logs shop"));
}

TEST_CASE("a stopped service of a project is named with the command that starts it", "[health]") {
  Shop shop([](Job& job) {
    job.meta[kProjectMeta] = "shop";
    auto db = job.groups[0];
    db.name = "db";
    db.count = 0;
    db.meta[kStoppedMeta] = "1";
    job.groups.push_back(db);
  });
  const bool fails = GENERATE(false, true);
  shop.run(fails ? ending("1", 3s) : steady());
  const auto verdict = shop.verdict();
  CHECK_THAT(verdict.leads.at(0).text, Catch::EndsWith("nomad compose start -p shop db"));
  REQUIRE(verdict.problem.has_value() == fails);
  if (fails) CHECK_THAT(verdict.problem->remedy, Contains("`nomad compose start -p shop db`"));
}

TEST_CASE("a failing route leads to the instance that serves its host", "[health]") {
  Shop shop([](Job& job) {
    job.version = 3;
    job.groups.push_back(job.groups[0]);
    job.groups[1].name = "admin";
    route_to(job.groups[0], "shop.test");
    route_to(job.groups[1], "admin.shop.test");
  });
  const AllocId instances[] = {shop.run(steady(), 0), shop.run(steady(), 1)};
  const auto group = GENERATE(0U, 1U);
  const std::string url = group == 0 ? "https://shop.test" : "https://admin.shop.test";
  shop.store(health::problem_record({.id = health::route_problems_of(key(*shop.job)) + url,
                                     .kind = health::ObjectKind::route,
                                     .ns = "default",
                                     .name = "shop",
                                     .object_id = url,
                                     .cause = CauseKind::requests_failing,
                                     .since = {kReleased + 1min}}));
  const auto verdict = shop.verdict();
  CHECK(verdict.causes.at(0).alloc == instances[group]);
  CHECK(verdict.causes.at(0).task == "server");
  CHECK(verdict.leads.at(0).text == "version 3 was submitted");
  CHECK_FALSE(verdict.problem);
}

TEST_CASE("a container that fills the disk is named by its job's problem alone", "[health]") {
  Shop shop([](Job& job) { job.meta["compose_project"] = "shop"; });
  const auto alloc = shop.run(steady());
  shop.fill_disk({true, DiskConsumer{DiskConsumer::Kind::container, alloc.text, 0}});
  const auto verdict = shop.verdict();
  CHECK(verdict.health == Health::healthy);
  CHECK(verdict.problem.value().cause == CauseKind::disk_filling);
  CHECK_THAT(verdict.problem.value().remedy, Contains("--force-recreate server"));
  const auto of_node = shop.of_node().at(0).problem;
  CHECK_THAT(of_node.summary, Contains("filling up"));
  CHECK_THAT(to_json(of_node), !Contains("shop") && !Contains("system gc"));
  shop.fill_disk({false, DiskConsumer{DiskConsumer::Kind::finished}});
  CHECK_FALSE(shop.verdict().problem);
  CHECK_THAT(shop.of_node().at(0).problem.remedy, Contains("nomad system gc"));
}

TEST_CASE("the remedy for files that fill the disk replaces only their allocation", "[health]") {
  Shop shop;
  const auto alloc = shop.run(steady());
  shop.fill_disk({true, DiskConsumer{DiskConsumer::Kind::allocation, alloc.text}});
  CHECK_THAT(shop.verdict().problem.value().remedy,
             Catch::EndsWith("nomad alloc stop " + alloc.text.substr(0, 8)));
}

TEST_CASE("the disk of a machine with both roles is one problem, in the words of its node", "[health]") {
  Shop shop;
  const bool foreseen = GENERATE(false, true);
  const auto node = shop.fill_disk({}, foreseen ? -1h : 0h);
  const Condition of_server{
      ConditionKind::disk_full, false, "/data/server", "as the server says", {kReleased}};
  shop.store(server_conditions_record({{{"s", {node->name, {of_server}}}}}));
  server::ServerFacts facts;
  facts.servers = {{ServerId{"s"}, node->name + ".global"}};
  auto all = server::server_problems(shop.state, facts, {}, shop.now);
  std::ranges::copy(shop.of_node(), std::back_inserter(all));
  REQUIRE(all.size() == 1);
  CHECK(all[0].problem.kind == (foreseen ? health::ObjectKind::node : health::ObjectKind::server));
  CHECK(all[0].problem.detail == "as the node says");
}

TEST_CASE("a project that wants a port of the ingress is not told to add a node", "[health]") {
  const auto with_port = [](Job& job) {
    job.groups[0].networks.resize(1);
    job.groups[0].networks[0].reserved_ports.emplace_back().value = 80;
  };
  Shop shop([&](Job& job) {
    job.meta["compose_project"] = "shop";
    with_port(job);
  });
  shop.state.put(test::EvalBuilder(1, *shop.job)
                     .status(EvalStatus::blocked)
                     .with([&](Evaluation& eval) { eval.failed_groups[shop.job->groups[0].name] = {}; })
                     .share());
  CHECK_THAT(shop.verdict().problem.value().remedy, Contains("Add or free a node"));
  shop.state.put(test::JobBuilder("proxy")
                     .task("server")
                     .with([&](Job& job) {
                       job.ns = kIngressNamespace;
                       with_port(job);
                     })
                     .share());
  CHECK_THAT(shop.verdict().problem.value().remedy, Contains("port 80") && Contains("x-ingress"));
}

TEST_CASE("counts of 0 from a file are doubted, and those of a stopped service are not", "[health]") {
  const bool stopped = GENERATE(false, true);
  Shop shop([&](Job& job) {
    job.groups[0].count = 0;
    if (stopped) job.groups[0].meta[kStoppedMeta] = "1";
  });
  auto alloc = test::AllocBuilder(shop.job, shop.node).index(50, 50).build();
  alloc.alloc_modify_index = Index{50};
  const auto found = health::judge_emptiness(shop.state, *shop.job,
                                             {std::make_shared<const Allocation>(alloc)}, kReleased + 1min);
  CHECK(found.all.at(0).cause.kind == (stopped ? CauseKind::none : CauseKind::scaled_to_zero));
}
