// SPDX-License-Identifier: MPL-2.0
// Lists that have only what was asked for, from either end.
#include <catch2/catch.hpp>

#include <algorithm>

#include "tests/unit/store/state/reading.h"

using namespace core;
using namespace core::model;
using namespace store::state;
using test::good;
using test::Names;
using test::parsed;
using test::Reading;

namespace {

void register_job(test::Scene& s, const std::string& ns, const std::string& id, std::int64_t priority = 50) {
  JobRegistered event;
  event.job = test::JobBuilder(id)
                  .priority(priority)
                  .with([&](Job& job) {
                    job.ns = ns;
                    job.meta["team"] = id;
                  })
                  .build();
  s.done(event);
}

// All pages of two, one after the other.
template <class List>
Names walk(const List& list, ListOptions options) {
  Names all;
  options.per_page = 2;
  do {
    const auto answer = good(list(options));
    for (const auto& id : test::Json(answer.json).column("ID")) all.push_back(id);
    options.next_token = answer.next_token;
  } while (!options.next_token.empty());
  return all;
}

}  // namespace

TEST_CASE("a filter looks at the whole object, not at what lists show of it", "[state][reader][filter]") {
  Reading r;
  for (const auto* const id : {"a", "b", "c"}) register_job(r.scene, "default", id, *id == 'b' ? 70 : 50);
  const auto jobs = [&](const std::string& filter) {
    return parsed(list_jobs(r.reader, {.filter = filter})).column("ID");
  };
  CHECK(jobs("ID == b") == Names{quoted("b")});
  CHECK(jobs("Priority == 70 or ID == a") == Names{quoted("a"), quoted("b")});
  CHECK(jobs("team in Meta and Meta.team == c") == Names{quoted("c")});
  CHECK(jobs("Status == running").empty());
  CHECK(jobs("dc1 in Datacenters and ID matches \"^[ab]$\"") == Names{quoted("a"), quoted("b")});
}

TEST_CASE("allocations, nodes and evaluations are chosen by members that their lists lack, too",
          "[state][reader][filter]") {
  Reading r;
  auto& s = r.scene;
  s.done(s.placing(1, 3));
  s.done(s.reporting(1, ClientStatus::running));
  CHECK(parsed(list_allocs(r.reader, {.filter = "ClientStatus == running"})).size() == 1);
  CHECK(parsed(list_job_allocs(r.reader, s.key, false, {.filter = "ClientStatus != running"})).size() == 2);
  CHECK(parsed(list_nodes(r.reader, {.filter = "Status is not empty"})).size() ==
        parsed(list_nodes(r.reader, {})).size());
  CHECK(parsed(list_nodes(r.reader, {.filter = "Name == nowhere"})).size() == 0);
  CHECK(parsed(list_evals(r.reader, {.filter = "JobID == web and NodeID is empty"})).size() ==
        parsed(list_evals(r.reader, {})).size());
  CHECK(parsed(list_job_evals(r.reader, s.key, {.filter = "Priority == 1"})).size() == 0);
}

TEST_CASE("allocations are chosen by the states and events of their tasks", "[state][reader][filter]") {
  Reading r;
  auto& s = r.scene;
  s.done(s.placing(1, 3));
  auto report = s.reporting(1, ClientStatus::running);
  report.allocs[0].task_states["server"].state = TaskStatus::running;
  report.allocs[0].task_states["server"].events = {{"Terminated", test::kEpoch, "", {{"exit_code", "3"}}}};
  s.done(report);
  const auto count = [&](const std::string& filter) {
    return parsed(list_allocs(r.reader, {.filter = filter})).size();
  };
  CHECK(count("TaskStates is empty") == 2);
  CHECK(count("server in TaskStates and TaskStates.server.State == running") == 1);
  CHECK(count("server in TaskStates and TaskStates.server.Events.0.Details.exit_code == 3") == 1);
  CHECK(count("server in TaskStates and TaskStates.server.Events.0.Type == Started") == 0);
}

TEST_CASE("a filter that does not fit is an error of who asks, also where there is nothing to look at",
          "[state][reader][filter]") {
  Reading r;
  const auto code = [](const core::Result<Answer>& answer) {
    return answer.ok() ? "fine" : answer.error().code == Errc::invalid ? "invalid" : "other";
  };
  CHECK(code(list_jobs(r.reader, {.filter = "Nope == x"})) == std::string("invalid"));
  CHECK(code(list_nodes(r.reader, {.filter = "Status = ready"})) == std::string("invalid"));
  CHECK(code(list_deployments(r.reader, {.filter = "("})) == std::string("invalid"));
}

TEST_CASE("a node's secret cannot be found out by filters", "[state][reader][filter]") {
  Reading r;
  CHECK(parsed(list_nodes(r.reader, {.filter = "SecretID is empty"})).size() ==
        parsed(list_nodes(r.reader, {})).size());
}

TEST_CASE("a list from its end is the same list, in pages and with a filter, too", "[state][reader]") {
  Reading r;
  auto& s = r.scene;
  s.done(s.placing(1, 5));
  for (const auto* const ns : {"a", "default", "z"})
    for (const auto* const id : {"x", "xy", "y"}) register_job(s, ns, id);
  const auto check = [](const auto& list) {
    for (const std::string filter : {"", "ID matches \"[1xy]$\""}) {
      auto forth = walk(list, {.ns = "*", .filter = filter});
      std::reverse(forth.begin(), forth.end());
      CHECK(walk(list, {.ns = "*", .filter = filter, .reverse = true}) == forth);
      CHECK_FALSE(forth.empty());
    }
  };
  check([&](const auto& o) { return list_jobs(r.reader, o); });
  check([&](const auto& o) { return list_allocs(r.reader, o); });
  check([&](const auto& o) { return list_nodes(r.reader, o); });
  check([&](const auto& o) { return list_evals(r.reader, o); });
  CHECK(parsed(list_jobs(r.reader, {.prefix = "x", .reverse = true})).column("ID") ==
        Names{quoted("xy"), quoted("x")});
}

TEST_CASE("task states are left out where they are not wanted, with resources as well", "[state][reader]") {
  Reading r;
  auto& s = r.scene;
  s.done(s.placing(1));
  s.done(s.reporting(1, ClientStatus::running));
  CHECK(parsed(list_allocs(r.reader, {.resources = true, .task_states = false})).member(0, "TaskStates") ==
        "null");
}
