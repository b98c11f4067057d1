// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/open_work.h"

#include <catch2/catch.hpp>

#include "core/base/limits.h"
#include "core/model/cluster/cluster.h"
#include "core/server/queries/view_answers.h"
#include "tests/support/builders.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;

namespace {

struct Work {
  explicit Work(const char* type = "service") : job(test::JobBuilder().type(type).share()) {
    put(NodeChanged{node});
    put(JobChanged{job});
  }
  void put(Fact fact) { cluster.apply({{Index{cluster.index().value + 100}, std::move(fact)}}); }
  void place(DesiredStatus desired, ClientStatus status, std::uint64_t n = 1) {
    put(AllocChanged{test::AllocBuilder(job, node)
                         .id(test::uuid(n))
                         .index(10, 10)
                         .desired(desired)
                         .client(status)
                         .share()});
  }
  // The kinds of the open items. A job's are the cluster's too, and no other job's.
  std::string open() {
    const auto view = cluster.snapshot();
    CHECK(server::settlement(*view, JobKey{job->ns, {"other"}}, {}).settled);
    const auto found = server::settlement(*view, key(*job), {});
    CHECK(found.settled == server::settlement(*view, std::nullopt, {}).settled);
    std::string out;
    for (const auto& item : found.open) out += item.kind;
    return out;
  }

  JobPtr job;
  NodePtr node = test::NodeBuilder(1).share();
  Cluster cluster;
};

}  // namespace

TEST_CASE("an allocation is open while it starts or stops, and while it runs a batch job",
          "[server][settle]") {
  using enum ClientStatus;
  const auto [type, desired, status, is_open] =
      GENERATE(table<const char*, DesiredStatus, ClientStatus, bool>({
          {"service", DesiredStatus::run, pending, true},
          {"service", DesiredStatus::run, running, false},
          {"service", DesiredStatus::stop, running, true},
          {"service", DesiredStatus::stop, complete, false},
          {"service", DesiredStatus::stop, lost, false},
          {"batch", DesiredStatus::run, running, true},
          {"batch", DesiredStatus::run, failed, false},
      }));
  Work work(type);
  work.place(desired, status);
  CHECK(work.open() == (is_open ? "allocation" : ""));
}

TEST_CASE("a running allocation is open while a task waits, unless that is for the end", "[server][settle]") {
  const auto hook = GENERATE(LifecycleHook::poststart, LifecycleHook::poststop);
  Work work;
  auto job = *work.job;
  auto& tasks = job.groups[0].tasks;
  tasks.push_back(tasks[0]);
  tasks[1].name = "later";
  tasks[1].lifecycle.emplace().hook = hook;
  auto alloc =
      test::AllocBuilder(std::make_shared<const Job>(job), work.node).client(ClientStatus::running).build();
  TaskStates states;
  states[tasks[0].name].state = TaskStatus::running;
  states["later"].state = TaskStatus::pending;
  alloc.task_states = states;
  work.put(AllocChanged{std::make_shared<const Allocation>(alloc)});
  CHECK(work.open() == (hook == LifecycleHook::poststop ? "" : "allocation"));
}

TEST_CASE("a replacement is open until its client has judged it", "[server][settle]") {
  const auto healthy = GENERATE(std::optional<bool>(), std::optional(true), std::optional(false));
  Work work;
  auto alloc = test::AllocBuilder(work.job, work.node).client(ClientStatus::running).build();
  alloc.previous_allocation = AllocId{test::uuid(9)};
  alloc.health.healthy = healthy;
  work.put(AllocChanged{std::make_shared<const Allocation>(alloc)});
  CHECK(work.open() == (healthy ? "" : "allocation"));
}

TEST_CASE("a job that was purged is open until its allocations have stopped", "[server][settle]") {
  Work work;
  work.place(DesiredStatus::stop, ClientStatus::running);
  work.put(JobRemoved{key(*work.job)});
  CHECK(work.open() == "allocation");
}

TEST_CASE("evaluations are open until they have run", "[server][settle]") {
  const auto status = GENERATE(EvalStatus::pending, EvalStatus::blocked, EvalStatus::complete);
  Work work;
  work.put(EvalChanged{test::EvalBuilder(1, *work.job).status(status).share()});
  CHECK(work.open() == (status == EvalStatus::complete ? "" : "evaluation"));
}

TEST_CASE("a drain keeps the jobs of its node open", "[server][settle]") {
  Work work;
  work.place(DesiredStatus::run, ClientStatus::running);
  auto draining = *work.node;
  draining.drain.emplace();
  work.put(NodeChanged{std::make_shared<const Node>(draining)});
  CHECK(work.open() == "allocation");
}

TEST_CASE("the query blocks while anything is open, and lists only so much", "[server][settle]") {
  Work work;
  const auto ask = [&](std::string job, Index since = {}) {
    return server::view_answer(*work.cluster.snapshot(), {.request = server::Settle{std::move(job), since}})
        .value();
  };
  CHECK(ask("", work.cluster.index()).index > server::Settle::kBlocks);
  CHECK(ask("", work.cluster.index().next()).index <= server::Settle::kBlocks);
  CHECK(ask("other").json == nullptr);
  for (std::uint64_t n = 0; n <= limits::kOpenItemsMax; ++n)
    work.place(DesiredStatus::run, ClientStatus::pending, n + 1);
  const auto answer = ask(work.job->id.text);
  CHECK(answer.index <= server::Settle::kBlocks);
  const auto found = from_json<server::Settlement>(*answer.json).value();
  CHECK(found.open.size() == limits::kOpenItemsMax);
  CHECK(found.more);
}
