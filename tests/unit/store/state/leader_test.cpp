// SPDX-License-Identifier: MPL-2.0
// A server that leads alone, on a real state machine: what becomes of evaluations whose plans conflict.
#include <catch2/catch.hpp>

#include <algorithm>
#include <utility>

#include "core/base/limits.h"
#include "tests/support/builders.h"
#include "tests/unit/store/state/lone_leader.h"

using namespace core;
using namespace std::chrono_literals;
using test::JobBuilder;

namespace {

using lone_leader::Leader;
using lone_leader::node;

// Schedules the job, and takes the node of its first placement away before the plan is checked.
void lose_a_node(Leader& leader, const char* job) {
  auto scheduled = leader.work_on(job);
  const auto lost = scheduled.results.at(0).plan.placements.at(0).node_id;
  leader.ask(server::UpdateNodeStatus{lost, test::uuid(100), model::NodeStatus::down});
  leader.apply();
  leader.hand_in(std::move(scheduled));
  leader.apply();
  leader.pass(2ms);
}

}  // namespace

TEST_CASE("an urgent job waits for a plan in flight before it preempts what that places",
          "[server][preempt]") {
  Leader leader;
  leader.ask(server::RegisterNode{node()});
  leader.apply();
  leader.add(JobBuilder("low").priority(20).task("t", 4000, 100));
  leader.add(JobBuilder("urgent").type("batch").priority(70).task("t", 4000, 100));
  leader.apply();
  leader.pass(2ms);
  REQUIRE(leader.batches().size() == 2);
  leader.schedule("low");
  leader.schedule("urgent");  // there was room when it was handed out
  leader.pass(2ms);
  CHECK(leader.batches().empty());

  leader.apply();
  leader.pass(2ms);
  leader.schedule("urgent");
  leader.apply();
  const auto winners = leader.view().allocs_of({"default", JobId{"urgent"}});
  REQUIRE(winners.size() == 1);
  const auto losers = leader.view().allocs_of({"default", JobId{"low"}});
  REQUIRE(losers.size() == 1);
  CHECK(*losers[0]->preempted_by == winners[0]->id);
  const auto evals = leader.view().evals_of({"default", JobId{"low"}});
  CHECK(std::any_of(evals.begin(), evals.end(),
                    [](const auto& eval) { return eval->triggered_by == model::trigger::kPreemption; }));
}

TEST_CASE("a plan that is accepted in part uses up no attempt", "[server][attempts]") {
  Leader leader;
  for (std::uint64_t number = 1; number <= 5; ++number) leader.ask(server::RegisterNode{node(number)});
  leader.apply();
  leader.add(JobBuilder("work").type("batch").group("g", 3).task("t", 4000, 100));  // two attempts
  leader.apply();
  leader.pass(2ms);
  lose_a_node(leader, "work");
  CHECK(leader.view().allocs_of({"default", JobId{"work"}}).size() == 2);
  lose_a_node(leader, "work");
  leader.schedule("work");
  leader.apply();
  CHECK(leader.view().allocs_of({"default", JobId{"work"}}).size() == 3);
}

TEST_CASE("what is scheduled again has no other worker beside it", "[server][attempts]") {
  Leader leader;
  for (std::uint64_t number = 1; number <= 4; ++number) leader.ask(server::RegisterNode{node(number)});
  leader.apply();
  for (const auto* name : {"first", "second"}) leader.add(JobBuilder(name).task("t", 4000, 100));
  leader.apply();
  leader.pass(2ms);
  lose_a_node(leader, "first");
  leader.add(JobBuilder("third").task("t", 4000, 100));
  leader.apply();
  leader.pass(2ms);
  CHECK(leader.batches().size() == 1);  // it waits for "second", and nothing overtakes it

  leader.schedule("second");
  leader.pass(2ms);
  REQUIRE(leader.batches().size() == 1);
  CHECK(leader.batches().front().tasks.front().eval->job_id.text == "first");
  leader.schedule("first");
  leader.apply();
  leader.pass(2ms);
  CHECK(leader.view().allocs_of({"default", JobId{"first"}}).size() == 1);
  CHECK(leader.batches().size() == 1);
}

TEST_CASE("nothing is handed out while plans wait to be checked", "[server][attempts]") {
  constexpr auto kJobs = limits::kPlansInFlightMax + 10;
  Leader leader;
  leader.ask(server::RegisterNode{node()});
  for (std::size_t i = 0; i < kJobs; ++i)
    leader.add(JobBuilder("job-" + std::to_string(i)).task("t", 20, 10));
  leader.apply();
  const auto schedule_all = [&] {
    std::size_t count = 0;
    for (leader.pass(2ms); !leader.batches().empty(); leader.pass(2ms), ++count)
      leader.schedule(std::string(leader.batches().front().tasks.front().eval->job_id.text).c_str());
    return count;
  };
  const auto before = schedule_all();
  CHECK(before == limits::kPlansInFlightMax + 2);  // the first that has to wait, and the other worker's
  leader.apply();
  CHECK(schedule_all() == kJobs - before);
}

TEST_CASE("an evaluation is completed when the check leaves nothing of its plan", "[server][deployment]") {
  const model::JobKey web{"default", JobId{"web"}};
  Leader leader;
  leader.ask(server::RegisterNode{node()});
  leader.add(JobBuilder("web").task("t", 20, 10));
  leader.apply();
  leader.pass(2ms);
  leader.schedule("web");
  leader.apply();
  const auto deployment = *leader.view().allocs_of(web).at(0)->deployment_id;

  leader.ask(server::EvaluateJob{web});
  leader.apply();
  leader.pass(2ms);
  auto scheduled = leader.work_on("web");
  auto& result = scheduled.results.at(0);
  const auto eval = result.eval;
  REQUIRE(result.plan.empty());
  result.plan.deployment_changes.push_back(
      {.id = deployment, .status = model::DeploymentStatus::successful, .description = ""});
  leader.hand_in(std::move(scheduled));
  leader.pass(100ms);  // an update of evaluations alone waits for other entries
  leader.apply();
  CHECK(leader.view().deployment(deployment)->status == model::DeploymentStatus::running);
  CHECK(leader.view().eval(eval)->status == model::EvalStatus::complete);
}

TEST_CASE("neither a new job nor one that is scheduled again waits for garbage collection",
          "[server][attempts]") {
  Leader leader(64);
  for (std::uint64_t number = 1; number <= 2; ++number) leader.ask(server::RegisterNode{node(number)});
  leader.apply();
  leader.add(JobBuilder("early").task("t", 100, 100));
  leader.apply();  // handed out at once; what follows waits for the next batch together
  leader.schedule("early");
  leader.ask(server::CollectGarbage{});
  leader.add(JobBuilder("web").task("t", 100, 100));
  leader.apply();
  leader.pass(2ms);
  REQUIRE(leader.batches().size() == 2);
  REQUIRE(leader.batches().front().tasks.size() == 1);
  CHECK(leader.batches().front().tasks.front().eval->type == model::core_job::kType);

  lose_a_node(leader, "web");
  leader.schedule("web");
  leader.apply();
  CHECK(leader.view().allocs_of({"default", JobId{"web"}}).size() == 1);
}

TEST_CASE("a plan for a purged job places nothing for the next job of that name", "[server][plan]") {
  Leader leader;
  const model::JobKey web{"default", JobId{"web"}};
  leader.ask(server::RegisterNode{node()});
  leader.add(JobBuilder("web").task("t", 100, 100));
  leader.apply();
  leader.pass(2ms);
  auto late = leader.work_on("web");
  server::DeregisterJob purge;
  purge.job = web;
  purge.purge = true;
  leader.ask(purge);
  leader.add(JobBuilder("web").task("t", 900, 100));
  SECTION("the leader has applied both") { leader.apply(); }
  SECTION("both are still in the log") {}
  leader.hand_in(std::move(late));
  leader.apply();
  CHECK(leader.view().allocs_of(web).empty());

  leader.pass(2ms);
  leader.schedule("web");
  leader.apply();
  const auto allocs = leader.view().allocs_of(web);
  REQUIRE(allocs.size() == 1);
  CHECK(model::amount(*allocs[0]).cpu == 900);
}

TEST_CASE("a job that is purged and registered again at once has one blocked evaluation",
          "[server][blocked]") {
  Leader leader;
  const model::JobKey web{"default", JobId{"web"}};
  const auto schedule_all = [&] {
    for (leader.apply(), leader.pass(2ms); !leader.batches().empty(); leader.apply(), leader.pass(2ms)) {
      leader.schedule("web");
      leader.pass(2ms);
    }
  };
  leader.add(JobBuilder("web").task("t", 100, 100));  // there is no node
  schedule_all();
  server::DeregisterJob purge;
  purge.job = web;
  purge.purge = true;
  leader.ask(purge);
  leader.add(JobBuilder("web").task("t", 200, 100));
  schedule_all();
  leader.pass(1s);
  leader.apply();
  const auto evals = leader.view().evals_of(web);
  CHECK(std::count_if(evals.begin(), evals.end(), [](const auto& eval) { return !eval->terminal(); }) == 1);
}
