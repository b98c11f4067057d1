// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/dry_run.h"

#include <catch2/catch.hpp>

#include "tests/support/builders.h"
#include "tests/support/memory_state.h"

using namespace core;
using namespace core::model;

namespace {

Job web(std::int64_t count, const std::string& image = "shop:1") {
  auto job = test::JobBuilder("web")
                 .group("api", count)
                 .task("server", 100, 64)
                 .update(1, std::chrono::seconds(1))
                 .index(5, 5)
                 .build();
  job.groups[0].tasks[0].config["command"].text = "\"" + image + "\"";
  return job;
}

// Five nodes; of the job two allocations run.
test::MemoryState state(const std::optional<Job>& job = web(2)) {
  test::MemoryState out;
  for (std::uint64_t n = 1; n <= 5; ++n) out.put(test::NodeBuilder(n).share());
  if (!job) return out.at(Index{9}), out;
  const auto shared = std::make_shared<const Job>(*job);
  out.put(shared);
  for (std::uint64_t i = 0; i < 2; ++i)
    out.put(test::AllocBuilder(shared, test::NodeBuilder(i + 1).share(), i)
                .client(ClientStatus::running)
                .share());
  out.at(Index{9});
  return out;
}

struct Planned {
  explicit Planned(const test::MemoryState& view, Job job) {
    auto answer =
        server::dry_run(view, {.job = std::move(job), .diff = true, .warnings = {}}, Rng(1), WallTime{1});
    INFO((answer.ok() ? std::string() : answer.error().detail));
    REQUIRE(answer.ok());
    index = answer->job_modify_index;
    document.emplace(std::move(json::parse(answer->json)).value());
  }
  json::Value member(std::initializer_list<std::string_view> path) const {
    auto at = document->root();
    for (const auto name : path) at = at.find(name).value;
    return at;
  }
  // "ignore place stop in-place destructive" of the group.
  std::string updates(std::string_view group = "api") const {
    std::string out;
    for (const auto* name : {"Ignore", "Place", "Stop", "InPlaceUpdate", "DestructiveUpdate"})
      out += (out.empty() ? "" : " ") + member({"Annotations", "DesiredTGUpdates", group, name}).text();
    return out;
  }
  Index index;
  std::optional<json::Document> document;
};

}  // namespace

TEST_CASE("a plan counts what the scheduler would do", "[server][plan]") {
  CHECK(Planned(state(), web(2)).updates() == "2 0 0 0 0");
  CHECK(Planned(state(), web(2, "shop:2")).updates() == "1 0 0 0 1");
  CHECK(Planned(state(), web(4)).updates() == "0 2 0 2 0");
  CHECK(Planned(state(), web(0)).updates() == "0 0 2 0 0");
  CHECK(Planned(state(std::nullopt), web(2)).updates() == "0 2 0 0 0");
}

TEST_CASE("a plan tells the difference, and the index to register the job with", "[server][plan]") {
  const Planned changed(state(), web(2, "shop:2"));
  CHECK(changed.index == Index{5});
  CHECK(changed.member({"JobModifyIndex"}).text() == "5");
  CHECK(changed.member({"Diff", "Type"}).string() == "Edited");
  CHECK(changed.member({"FailedTGAllocs"}).is_null());
  const Planned created(state(std::nullopt), web(2));
  CHECK(created.index == Index{});
  CHECK(created.member({"Diff", "Type"}).string() == "Added");
}

TEST_CASE("a plan says of which group something finds no place, and why", "[server][plan]") {
  auto job = web(2);
  job.constraints.push_back({.ltarget = "${attr.kernel.name}", .rtarget = "plan9", .operand = "="});
  const Planned planned(state(std::nullopt), job);
  CHECK(planned.updates() == "0 2 0 0 0");
  CHECK(planned.member({"FailedTGAllocs", "api", "NodesFiltered"}).text() == "5");
}

TEST_CASE("a job that would be refused is refused by its plan", "[server][plan]") {
  auto job = web(2);
  job.priority = 1000;
  CHECK_FALSE(
      server::dry_run(state(), {.job = job, .diff = false, .warnings = {}}, Rng(1), WallTime{1}).ok());
}

TEST_CASE("a plan tells what would be preempted", "[server][plan]") {
  test::MemoryState view;
  const auto node = test::NodeBuilder(1).share();
  const auto low = test::JobBuilder("low").priority(20).task("t", 4000, 64).share();
  const auto running = test::AllocBuilder(low, node).client(ClientStatus::running).share();
  view.put(node).put(low).put(running);
  view.at(Index{9});
  const auto urgent = test::JobBuilder("logs").type("system").priority(50).group("api").task("t", 100, 64);
  const Planned plan(view, urgent.build());
  const auto preempted = plan.member({"Annotations", "PreemptedAllocs"});
  REQUIRE(preempted.size() == 1);
  CHECK(preempted.element(0).find("ID").value.text() == core::quoted(running->id.text));
  CHECK(preempted.element(0).find("DesiredStatus").value.text() == quoted("evict"));
  CHECK(plan.member({"Annotations", "DesiredTGUpdates", "api", "Preemptions"}).text() == "1");
}

TEST_CASE("a plan tells on how many nodes a system job changes", "[server][plan]") {
  const auto logs = [](int cpu, std::int64_t canary = 0) {
    return test::JobBuilder("logs").type("system").group("api").task("t", cpu).index(5, 5).with([=](Job& j) {
      j.groups[0].update.emplace().max_parallel = 2;
      j.groups[0].update->canary = canary;
    });
  };
  test::MemoryState view;
  const auto stored = logs(100).share();
  view.put(stored);
  for (std::uint64_t n = 1; n <= 4; ++n) {
    const auto node = test::NodeBuilder(n).share();
    view.put(node);
    if (n < 4) view.put(test::AllocBuilder(stored, node).client(ClientStatus::running).share());
  }
  view.at(Index{9});
  CHECK(Planned(view, logs(200).build()).updates() == "1 1 0 0 2");
  const Planned careful(view, logs(200, 1).build());
  CHECK(careful.updates() == "2 1 0 0 1");
  CHECK(careful.member({"Annotations", "DesiredTGUpdates", "api", "Canary"}).text() == "1");
}
