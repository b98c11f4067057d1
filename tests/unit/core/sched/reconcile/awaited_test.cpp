// SPDX-License-Identifier: MPL-2.0
// Jobs that wait for other jobs.
#include "core/sched/reconcile/awaited.h"

#include <catch2/catch.hpp>

#include "core/model/settings/cluster_level.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::names;
using test::SmallCluster;

namespace {

using Texts = std::vector<std::string>;

JobBuilder service(const std::string& id, int count, Texts after = {}, int cpu = 100) {
  return JobBuilder(id).group("g", count).task("t", cpu).with([&](Job& j) {
    j.after = std::move(after);
    j.groups[0].update = UpdateStrategy{.stagger = 30s, .max_parallel = 0, .health_check = "checks"};
  });
}
JobBuilder batch(const std::string& id, int count, Texts after = {}) {
  return service(id, count, std::move(after)).type("batch");
}

struct Order : SmallCluster {
  Order() { add_nodes(3); }
  // Runs and ends all allocations of the job.
  void end(const Job& job, ClientStatus status = ClientStatus::complete) {
    settle();
    for (const auto& alloc : live(job)) set_client(alloc->id, status);
  }
  bool goes_on(const sched::Decision& waiting) { return sched::may_go_on(state(), waiting.follow_ups.at(0)); }
};

}  // namespace

TEST_CASE("a job starts once the job that it waits for is complete", "[sched][after]") {
  Order c;
  const auto web = c.add(service("web", 2, {"migrate:complete"}));
  const auto first = c.run(*web);
  CHECK(c.live(*web).empty());
  CHECK(first.eval.status == EvalStatus::complete);
  CHECK_FALSE(first.eval.placed_all());
  CHECK(first.eval.queued_allocations.at("g") == 2);
  REQUIRE(first.follow_ups.size() == 1);
  const auto& blocked = first.follow_ups[0];
  CHECK(blocked.status == EvalStatus::blocked);
  CHECK(blocked.status_description == "created to wait for other jobs");
  CHECK(blocked.waits_for.at("g") == Texts{"migrate:complete"});
  CHECK_FALSE(c.goes_on(first));

  const auto migrate = c.add(batch("migrate", 2));
  c.run(*migrate);
  c.settle();
  CHECK_FALSE(c.goes_on(first));
  c.set_client(c.live(*migrate)[0]->id, ClientStatus::complete);
  CHECK_FALSE(c.goes_on(first));
  c.end(*migrate);
  CHECK(c.goes_on(first));
  const auto then = c.run(blocked);
  CHECK(then.eval.placed_all());
  CHECK(then.follow_ups.empty());
  CHECK(c.live(*web).size() == 2);
}

TEST_CASE("an evaluation that still has to wait stays blocked", "[sched][after]") {
  Order c;
  const auto web = c.add(service("web", 1, {"a:complete", "b:complete"}));
  const auto first = c.run(*web);
  const auto a = c.add(batch("a", 1));
  c.run(*a);
  c.end(*a);
  const auto again = c.run(first.follow_ups[0]);
  CHECK(again.eval.status == EvalStatus::blocked);
  CHECK(again.eval.waits_for.at("g") == Texts{"b:complete"});
  CHECK(again.follow_ups.empty());
}

TEST_CASE("a batch job that failed is not complete", "[sched][after]") {
  Order c;
  const auto waiting = c.run(*c.add(service("web", 1, {"migrate:complete"})));
  const auto migrate = c.add(batch("migrate", 1));
  c.run(*migrate);
  c.end(*migrate, ClientStatus::failed);
  CHECK_FALSE(c.goes_on(waiting));
}

TEST_CASE("a new version of what is waited for has to be complete itself", "[sched][after]") {
  Order c;
  const auto old = c.add(batch("migrate", 1));
  c.run(*old);
  c.end(*old);
  const auto next = c.add(batch("migrate", 1).with([](Job& j) { j.groups[0].tasks[0].env["V"] = "2"; }));
  const auto web = c.add(service("web", 1, {"migrate:complete"}));
  const auto waiting = c.run(*web);
  CHECK(c.live(*web).empty());
  c.run(*next);
  c.end(*next);
  CHECK(c.goes_on(waiting));
}

TEST_CASE("a service is healthy once all of it runs, and its deployment says so", "[sched][after]") {
  Order c;
  const auto waiting = c.run(*c.add(service("web", 1, {"db:healthy"})));
  const auto db = c.add(JobBuilder("db").group("g", 2).task("t"));
  c.run(*db);
  c.settle();
  CHECK_FALSE(c.goes_on(waiting));
  c.set_health(c.live(*db)[0]->id, true);
  CHECK_FALSE(c.goes_on(waiting));
  c.heal();
  CHECK(c.goes_on(waiting));
  c.set_client(c.live(*db)[0]->id, ClientStatus::failed);
  CHECK_FALSE(c.goes_on(waiting));
}

TEST_CASE("a job for every node is healthy when it runs on each that has it", "[sched][after]") {
  Order c;
  const auto waiting = c.run(*c.add(service("web", 1, {"logs:healthy"})));
  const auto logs = c.add(JobBuilder("logs").type("system").group("g").task("t"));
  c.run(*logs);
  CHECK(c.live(*logs).size() == 3);
  c.settle();
  CHECK_FALSE(c.goes_on(waiting));
  c.heal();
  CHECK(c.goes_on(waiting));
}

TEST_CASE("a new version waits, and the older one keeps running meanwhile", "[sched][after]") {
  Order c;
  const auto old = c.add(service("web", 3));
  c.run(*old);
  c.settle();
  const auto next = c.add(service("web", 3, {"migrate:complete"}, 200));
  const auto waiting = c.run(*next);
  CHECK(c.live(*next).size() == 3);
  CHECK(waiting.eval.waits_for.contains("g"));
  // What is lost is replaced in the version that it had.
  const auto lost = c.live(*next)[0];
  c.set_node(lost->node_id, NodeStatus::down);
  c.run(*next, trigger::kNodeUpdate);
  REQUIRE(c.live(*next).size() == 3);
  for (const auto& alloc : c.live(*next)) CHECK(alloc->job_version == old->version);
  const auto migrate = c.add(batch("migrate", 1));
  c.run(*migrate);
  c.end(*migrate);
  c.run(*next);
  c.settle();
  REQUIRE(c.live(*next).size() == 3);
  for (const auto& alloc : c.live(*next)) CHECK(alloc->job_version == next->version);
}

TEST_CASE("a higher count does not wait, nor does what replaces a lost allocation", "[sched][after]") {
  Order c;
  const auto db = c.add(service("db", 1));
  c.run(*db);
  c.settle();
  c.run(*c.add(service("web", 1, {"db:healthy"})));
  c.settle();
  c.end(*db, ClientStatus::failed);
  const auto more = c.add(service("web", 2, {"db:healthy"}));
  CHECK(c.run(*more).eval.placed_all());
  CHECK(c.live(*more).size() == 2);
  c.settle();
  c.set_node(c.live(*more)[0]->node_id, NodeStatus::down);
  c.run(*more, trigger::kNodeUpdate);
  CHECK(c.live(*more).size() == 2);
}

TEST_CASE("one group waits while the others run", "[sched][after]") {
  Order c;
  const auto web = c.add(JobBuilder("web").group("api").task("t").group("cache").task("t").with(
      [](Job& j) { j.groups[0].after = {"migrate:complete"}; }));
  const auto waiting = c.run(*web);
  CHECK(names(c.live(*web)) == Texts{"cache[0]"});
  const auto migrate = c.add(batch("migrate", 1));
  c.run(*migrate);
  c.end(*migrate);
  // The deployment began without this group: it comes after that.
  CHECK_FALSE(c.goes_on(waiting));
  CHECK(sched::missing_for(c.state(), *web, web->groups[0]) == Texts{"web:healthy"});
  c.heal();
  c.run(*web, trigger::kDeploymentWatcher);
  CHECK(c.goes_on(waiting));
  c.run(*web);
  CHECK(names(c.live(*web)) == Texts{"api[0]", "cache[0]"});
}

TEST_CASE("a job that waits for what is stopped goes on waiting", "[sched][after]") {
  Order c;
  const auto db = c.add(service("db", 1));
  c.run(*db);
  c.settle();
  c.add(service("db", 1).stopped());
  const auto web = c.add(service("web", 1, {"db:healthy"}));
  c.run(*web);
  CHECK(c.live(*web).empty());
}

namespace {

// Only nodes of this release run what a group's dependencies need.
struct Project : Order {
  Project() {
    for (std::uint64_t n = 1; n <= 3; ++n) add_current(n);
  }
  void add_current(std::uint64_t n) { add(test::NodeBuilder(n)); }
};

// The group "web" waits for "db", which may complete.
JobBuilder project(const std::string& state, const std::string& version = "1") {
  return JobBuilder("shop").group("db", 1).task("t").group("web", 2).task("t").with([&](Job& j) {
    for (auto& group : j.groups) group.tasks[0].env["V"] = version;
    j.groups[0].tasks[0].may_complete = true;
    j.groups[1].depends_on = {"db:" + state};
  });
}

}  // namespace

TEST_CASE("a group waits for another of its job, in the same deployment", "[sched][depends_on]") {
  Project c;
  const auto job = c.add(project("healthy"));
  const auto first = c.run(*job);
  CHECK(names(c.live(*job)) == Texts{"db[0]"});
  CHECK(first.eval.waits_for.at("web") == Texts{"group db:healthy"});
  const auto deployment = c.deployment(*job)->id;
  CHECK(c.deployment(*job)->groups.at("web").desired_total == 2);
  c.settle();
  CHECK_FALSE(c.goes_on(first));
  c.heal();
  CHECK(c.goes_on(first));
  c.run(first.follow_ups[0]);
  CHECK(c.live(*job).size() == 3);
  CHECK(c.deployment(*job)->active());
  c.settle();
  c.heal();
  c.run(*job, trigger::kDeploymentWatcher);
  CHECK(c.deployment(*job)->id == deployment);
  CHECK(c.deployment(*job)->status == DeploymentStatus::successful);
}

TEST_CASE("a group that has completed runs again only in a new version", "[sched][depends_on]") {
  Project c;
  const auto job = c.add(project("complete"));
  const auto first = c.run(*job);
  c.settle();
  c.heal();
  CHECK_FALSE(c.goes_on(first));
  c.end(*job);
  REQUIRE(c.goes_on(first));
  c.run(first.follow_ups[0]);
  c.settle();
  c.heal();
  c.run(*job, trigger::kNodeUpdate);
  CHECK(names(c.live(*job)) == Texts{"web[0]", "web[1]"});
  const auto next = c.add(project("complete", "2"));
  c.run(*next);
  REQUIRE(c.live(*next).size() == 3);
  for (const auto& alloc : c.live(*next))
    CHECK(alloc->job_version == (alloc->task_group == "db" ? next : job)->version);
}

TEST_CASE("a group of a service job can run on every node", "[sched][every_node]") {
  Project c;
  const auto job =
      c.add(JobBuilder("shop").group("logs", 1).task("t").group("web", 1).task("t").with([](Job& j) {
        j.groups[0].every_node = true;
        j.groups[1].depends_on = {"logs:healthy"};
      }));
  const auto first = c.run(*job);
  CHECK(names(c.live(*job)) == Texts{"logs[0]", "logs[0]", "logs[0]"});
  c.settle();
  c.heal();
  c.run(first.follow_ups.at(0));
  CHECK(c.deployment(*job)->active());
  c.settle();
  c.heal();
  c.run(*job, trigger::kDeploymentWatcher);
  CHECK(c.deployment(*job)->status == DeploymentStatus::successful);
  c.add_current(4);
  c.run(*job, trigger::kNodeUpdate);
  CHECK(c.live(*job).size() == 5);
}

TEST_CASE("dependencies that can never be met are refused", "[sched][depends_on]") {
  const auto faults = [](Texts of_db, Texts of_web) {
    auto job = project("started").build();
    job.groups[0].depends_on = std::move(of_db);
    job.groups[1].depends_on = std::move(of_web);
    return multi_error(validate(job));
  };
  CHECK_THAT(faults({}, {"cache:started"}), Catch::Contains("no such group"));
  CHECK_THAT(faults({}, {"db"}), Catch::Contains("GROUP:started"));
  CHECK_THAT(faults({"web:complete"}, {}), Catch::Contains("never complete"));
  CHECK_THAT(faults({"web:started"}, {"db:healthy"}), Catch::Contains("cycle"));
  CHECK(validate(project("complete").build()).empty());
}
