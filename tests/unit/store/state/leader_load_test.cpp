// SPDX-License-Identifier: MPL-2.0
// What a leader does with more work than one write or one turn can hold.
#include "core/base/limits/load.h"
#include "core/leader/eval_broker.h"
#include "core/leader/plan_check.h"
#include "tests/unit/store/state/lone_leader.h"

using namespace lone_leader;

namespace {

void add_nodes(Leader& leader, std::uint64_t count) {
  for (std::uint64_t number = 1; number <= count; ++number) leader.ask(server::RegisterNode{node(number)});
  leader.settle();
}

std::vector<model::AllocPtr> live(const Leader& leader, const char* job) {
  return leader.view().pick_of(model::JobKey{"default", JobId{job}}, model::is_live);
}

JobBuilder small_job(const std::string& id, std::int64_t count) {
  return JobBuilder(id).group("g", count).task("t", 20, 10);
}

}  // namespace

TEST_CASE("a large job is placed and stopped in parts", "[server][load]") {
  constexpr auto kCount = 2 * leader::PlanCheck::kChangesMax + 1;
  Leader leader;
  add_nodes(leader, 100);
  leader.add(small_job("large", kCount).type("batch"));  // which has two attempts
  CHECK(leader.settle() == 3);
  std::set<std::string> names;
  for (const auto& alloc : live(leader, "large")) names.insert(alloc->name);
  CHECK(names.size() == kCount);
  CHECK(live(leader, "large").size() == kCount);

  leader.ask(server::DeregisterJob{{"default", JobId{"large"}}});
  CHECK(leader.settle() == 3);
  CHECK(live(leader, "large").empty());
  for (const auto& eval : leader.view().evals_of({"default", JobId{"large"}}))
    CHECK(eval->status == model::EvalStatus::complete);
}

TEST_CASE("many silent nodes are marked as down in several writes", "[server][load]") {
  constexpr std::size_t kNodes = 100, kJobs = leader::kEvalsInWrite / 64;
  Leader leader;
  add_nodes(leader, kNodes);
  for (std::size_t i = 0; i < kJobs; ++i) leader.add(small_job("job-" + std::to_string(i), 1).type("system"));
  leader.settle();
  const auto down_after = [&](Duration time) {
    leader.pass(time);
    leader.apply();
    std::size_t down = 0;
    leader.view().each_node([&](const model::NodePtr& one) { down += one->away() ? 1 : 0; });
    return down;
  };
  CHECK(down_after(1min) == 64);
  CHECK(down_after(leader::kEvalWritesApart) == kNodes);
}

TEST_CASE("reports that arrive together share an entry, and each is answered", "[server][load]") {
  Leader leader;
  add_nodes(leader, 2);
  leader.add(small_job("web", 1).type("system"));
  leader.settle();
  const auto report = [&](std::size_t number, std::string secret) {
    const auto alloc = live(leader, "web").at(number);
    model::AllocClientUpdate update;
    update.id = alloc->id;
    update.client_status = model::ClientStatus::running;
    return server::UpdateAllocs{alloc->node_id, std::move(secret), {update}};
  };
  const auto before = leader.replies().size();
  leader.ask(report(0, node().secret_id), report(0, "wrong"), report(1, node().secret_id));
  CHECK(leader.unapplied() == 1);
  REQUIRE(leader.replies().size() == before + 1);
  CHECK_FALSE(leader.replies().back().result.ok());
  leader.apply();
  CHECK(leader.replies().at(before + 1).result.ok());
  CHECK(leader.replies().at(before + 2).result.ok());
  for (const auto& alloc : live(leader, "web")) CHECK(alloc->client_status == model::ClientStatus::running);
}

TEST_CASE("schedulers pause while a follower is behind, but not for ever", "[server][load]") {
  Leader leader;
  add_nodes(leader, 1);
  leader.add(small_job("first", 10'000));
  leader.apply();
  leader.pass(2ms);
  const auto lag_for = [&](Duration time) {
    for (; time > 0s; time -= 100ms) {
      leader.hear_follower({.unapplied = 1s});
      leader.pass(100ms);
    }
  };
  lag_for(100ms);
  leader.add(small_job("second", 1));
  leader.apply();
  lag_for(1s);
  CHECK(leader.batches().size() == 1);
  SECTION("it catches up") { leader.pass(100ms); }
  SECTION("it stays behind") { lag_for(1s); }
  CHECK(leader.batches().size() == 2);
}

TEST_CASE("while applying is behind, new jobs are refused and stops are not", "[server][load]") {
  Leader leader;
  for (std::size_t i = 0; i < limits::kUnappliedWritesMax + 2; ++i)
    leader.add(small_job("job-" + std::to_string(i), 0));
  leader.pass(limits::kUnappliedMax + 1ms);
  leader.ask(server::DeregisterJob{{"default", JobId{"job-0"}}});
  CHECK(leader.replies().empty());
  leader.add(small_job("late", 0));
  REQUIRE(leader.replies().size() == 1);
  CHECK(leader.replies()[0].result.error().code == Errc::busy);
  leader.apply();
  CHECK_FALSE(leader.view().job({"default", JobId{"late"}}));
  leader.add(small_job("late", 0));
  leader.apply();
  CHECK(leader.view().job({"default", JobId{"late"}}));
}

TEST_CASE("while the schedulers are behind, only more urgent jobs are admitted", "[server][load]") {
  Leader leader;
  for (std::size_t i = 0; i < limits::kReadyEvalsMax + 10; ++i)
    leader.add(small_job("job-" + std::to_string(i), 0));
  leader.apply();
  const auto admits = [&](const JobBuilder& job) {
    leader.add(job);
    leader.apply();
    return leader.replies().back().result.ok();
  };
  CHECK(admits(small_job("burst", 0)));
  leader.pass(limits::kEvalWaitMax + 1ms);
  CHECK_FALSE(admits(small_job("late", 0)));
  CHECK(admits(small_job("urgent", 0).priority(90)));
  leader.settle();
  CHECK(admits(small_job("late", 0)));
}

TEST_CASE("during one token's flood, another's job is admitted and scheduled first", "[server][load]") {
  Leader leader;
  for (std::size_t i = 0; i < limits::kReadyEvalsMax + 10; ++i)
    leader.add(small_job("job-" + std::to_string(i), 0), "flood");
  leader.apply();
  leader.pass(limits::kEvalWaitMax + 1ms);
  leader.add(small_job("late", 0), "flood");
  CHECK(leader.replies().back().result.error().code == Errc::busy);
  leader.add(small_job("other", 0), "other");
  leader.apply();
  CHECK(leader.replies().back().result.ok());
  leader.schedule(leader.batches().front().tasks.front().eval->job_id.text.c_str());
  leader.apply();
  leader.pass(10ms);
  CHECK(leader.batches().back().tasks.front().eval->job_id.text == "other");
}
