// SPDX-License-Identifier: MPL-2.0
// What `up` says while it waits, and when it gives up.
#include <catch2/catch.hpp>

#include "core/features/compose/decisions/verdict.h"
#include "core/features/compose/decisions/wait_report.h"
#include "core/features/compose/job/stopping.h"
#include "core/model/job/turn_wait.h"

using namespace core;
using Catch::Contains;

namespace {

// `up web` for version 1 of the services web and db. The deployment runs.
struct WaitingUp : compose::Progress {
  compose::Circumstances around{WallTime{1'000'000'000'000'000'000}};
  compose::WaitReport report{around.time};
  compose::WaitReport::Remarks last;
  std::vector<std::string> lines;

  WaitingUp() {
    job.id = {"shop"};
    job.version = 1;
    job.job_modify_index = {7};
    deployment.emplace().id = {"12345678-9"};
    for (const char* name : {"web", "db"}) {
      auto& group = job.groups.emplace_back();
      group.name = group.tasks.emplace_back().name = name;
      group.count = 1;
      deployment->groups[name].desired_total = 1;
    }
  }
  model::Allocation& add(
      const std::string& service, std::uint64_t version,
      const std::string& task = R"("State":"running","StartedAt":"2001-01-01T00:00:00Z")") {
    auto& out = allocs.emplace_back(
        from_json<model::Allocation>(R"({"ClientStatus":"running","NodeName":"n1","TaskStates":{")" +
                                     service + R"(":{)" + task + "}}}")
            .value());
    out.name = out.task_group = service;
    out.job_version = version;
    return out;
  }
  model::Evaluation& eval(model::EvalStatus status) {
    around.evals.emplace_back().status = status;
    around.evals.back().id = {"eval-" + std::to_string(around.evals.size())};
    return around.evals.back();
  }
  // Polls as the command does. Returns all that it has printed, and how it has ended.
  std::string after(Duration time) {
    for (const auto end = around.time + time; around.time < end && last.ending.empty();) {
      around.time = around.time + 200ms;
      REQUIRE(judge_services(*this, {"web"}, false).kind == compose::Verdict::Kind::waiting);
      if (!report.is_due(around.time)) continue;
      last = report.review(waits_of(*this, around, {"web"}, false), around.time);
      lines.insert(lines.end(), last.lines.begin(), last.lines.end());
    }
    std::string out;
    for (const auto& line : lines) out += line + "\n";
    return out + (last.ending.empty() ? "" : last.unplaced ? "exit 2: " : "exit 1: ") + last.ending;
  }
};

}  // namespace

TEST_CASE("a wait that the cluster ends is named after seconds, and then once a minute", "[compose]") {
  WaitingUp up;
  std::string expected;
  SECTION("an old container") {
    up.add("web", 0).desired_status = model::DesiredStatus::stop;
    expected = "its old container on node n1 to stop: its stop_grace_period is 5s";
  }
  SECTION("a pull before the old container stops") {
    up.add("web", 0).desired_transition.prefetch = true;
    expected = "node n1 to pull its new image";
  }
  SECTION("room that a removed service holds") {
    up.add("gone", 0).desired_status = model::DesiredStatus::stop;
    const auto& metric = up.eval(model::EvalStatus::blocked).failed_groups["web"];
    expected = "room, while gone stops: " + model::failure_text(metric);
  }
  SECTION("a start") {
    up.add("web", 1,
           R"("State":"pending","Events":[{"Type":"Driver","DisplayMessage":"Downloading image"}])");
    expected = "its container to start on node n1: Downloading image";
  }
  SECTION("a check") {
    up.add("web", 1,
           R"("State":"running","UnpassedChecks":[{"Service":"web","Check":"up","Output":"refused\nmore"}])");
    expected = R"(its check "up" to pass: refused)";
  }
  SECTION("the check of a release") {
    up.add("web", 1).health.healthy = true;
    up.add("db", 1).health.healthy = true;
    up.around.checking = {"web"};
    expected = "the check of its new release";
  }
  expected = "web waits for " + expected + "\n";
  CHECK(up.after(3s).empty());
  CHECK(up.after(50s) == expected);
  CHECK(up.after(20s) == expected + expected);
  up.after(1h);
  CHECK(up.last.ending.empty());
}

TEST_CASE("a wait that nothing ends is given up with its cause", "[compose]") {
  WaitingUp up;
  std::string cause, code = "exit 1";
  SECTION("no room") {
    auto& metric = up.eval(model::EvalStatus::blocked).failed_groups["web"];
    metric.nodes_evaluated = metric.nodes_exhausted = metric.dimension_exhausted["memory"] = 1;
    cause = "a node that can run it: memory", code = "exit 2";
  }
  SECTION("a node that is down") {
    up.add("web", 0).client_status = model::ClientStatus::unknown;
    cause = "node n1, which is down", code = "exit 2";
  }
  SECTION("a paused deployment") {
    up.deployment->status = model::DeploymentStatus::paused;
    cause = "nomad deployment resume 12345678";
  }
  SECTION("a paused scheduler") {
    up.eval(model::EvalStatus::pending);
    up.around.scheduler_paused = true;
    cause = "the scheduler, which is paused";
  }
  SECTION("a replacement that is due much later") {
    auto& failed = up.add("web", 0);
    failed.client_status = model::ClientStatus::failed;
    auto& followup = up.eval(model::EvalStatus::pending);
    failed.followup_eval = followup.id;
    followup.wait_until = {up.around.time + 1h};
    cause = "nomad job eval -force-reschedule shop";
  }
  SECTION("a dependency that has failed") {
    up.eval(model::EvalStatus::blocked).waits_for["web"] = {"group db:healthy"};
    up.add("db", 1).client_status = model::ClientStatus::failed;
    cause = "db waits for a repair";
  }
  SECTION("a sibling that was healthy, and crashes now") {
    up.eval(model::EvalStatus::blocked).waits_for["web"] = {model::turn_wait("db")};
    up.add("db", 1, R"("State":"pending","Restarts":3)").health.healthy = true;
    cause = "add '--scale db=0' to 'nomad compose up'\n  db waits for its container to recover";
  }
  CHECK_THAT(up.after(5s), Contains("web waits for") && !Contains("exit"));
  CHECK_THAT(up.after(70s), Contains(code));
  CHECK_THAT(up.last.ending, Contains(cause));
}

TEST_CASE("a command waits for a migration as long as that runs", "[compose]") {
  WaitingUp up;
  up.job.groups[0].depends_on = {"db:complete"};
  up.eval(model::EvalStatus::blocked).waits_for["web"] = {"group db:complete"};
  up.add("db", 1).health.healthy = true;
  CHECK(up.after(30s) == "web waits for db to complete\ndb waits for its container to exit\n");
  CHECK_THAT(up.after(1h), !Contains("exit 1"));
}

TEST_CASE("a deployment that does not end is no reason to wait for ever", "[compose]") {
  WaitingUp up;
  for (const char* service : {"web", "db"}) up.add(service, 1).health.healthy = true;
  CHECK(up.after(30s) == "Waiting for the deployment to go on\n");
  CHECK_THAT(up.after(10min), Contains("nomad job eval shop"));
}

TEST_CASE("a service that waits for its node is no success", "[compose]") {
  WaitingUp up;
  up.deployment->status = model::DeploymentStatus::successful;
  up.add("web", 0).client_status = model::ClientStatus::unknown;
  CHECK(judge_services(up, {"web"}, false).kind == compose::Verdict::Kind::node_down);
  up.add("web", 1).create_index = {9};
  up.allocs[1].health.healthy = true;
  CHECK(judge_services(up, {"web"}, false).kind == compose::Verdict::Kind::succeeded);
}

TEST_CASE("up restarts a service that has failed in an earlier version", "[compose]") {
  WaitingUp up;
  up.add("web", 0).client_status = model::ClientStatus::failed;
  auto next = up.job;
  start_groups(up, {"web", "db"}, next);
  CHECK(next.groups[0].meta.contains(model::kStartedMeta));
  CHECK(next.groups[1].meta.empty());
}

TEST_CASE("the version after a failed release keeps its canaries", "[compose]") {
  WaitingUp up;
  auto& update = up.job.groups[0].update.emplace();
  update.canary = 1;
  update.auto_promote = true;
  up.deployment->status = model::DeploymentStatus::failed;
  up.add("web", 0);
  auto next = up.job;
  start_groups(up, {"web"}, next);
  CHECK(next.groups[0].meta.contains(model::kStartedMeta));
  CHECK(to_json(next.groups[0].update) == to_json(up.job.groups[0].update));
}

TEST_CASE("services that wait for the same thing share a line", "[compose]") {
  const WallTime began{1'000'000'000};
  const std::vector<compose::Wait> waits{{.subject = "db", .service = "a"},
                                         {.subject = "db", .service = "b"}};
  CHECK(compose::WaitReport(began).review(waits, began + 5s).lines ==
        std::vector<std::string>{"a, b each wait for db"});
}
