// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/alerter.h"

#include <catch2/catch.hpp>

#include "tests/support/printers.h"

using namespace std::chrono_literals;

namespace {

using core::health::AlertKind;
using core::health::CauseKind;
using core::health::Problem;
using core::health::Severity;

Problem problem_of_job(const std::string& name, const std::string& ns = "default",
                       CauseKind cause = CauseKind::task_failed) {
  return core::health::identified(
      {.ns = ns, .name = name, .cause = cause, .summary = "job " + name + ": down"});
}
Problem problem_of_node(const std::string& name) {
  return core::health::identified(
      {.kind = core::health::ObjectKind::node, .name = name, .cause = CauseKind::node_down, .summary = name});
}

struct Pager {
  explicit Pager(core::server::alert::Rule given) : rule(std::move(given)) { elect(); }
  core::Instant now() const { return core::Instant(1h) + elapsed; }
  core::WallTime wall() const { return core::WallTime{1'700'000'000'000'000'000} + elapsed; }
  void elect() { alerter.emplace(rule, problems, ledger, now(), wall()); }
  void set(Problem problem, Severity severity = Severity::warning) {
    problem.severity = severity;
    problem.since = {wall()};
    alerter->note(problem.id, &(problems[problem.id] = problem), now());
  }
  void end(const Problem& problem) {
    problems.erase(problem.id);
    alerter->note(problem.id, nullptr, now());
  }
  void run(std::chrono::seconds time) {
    for (const auto until = elapsed + time; elapsed < until;) {
      elapsed += 1s;
      alerter->advance(ledger,
                       {[&](const core::health::Alert& alert) { return alert.name == silenced; },
                        [](const Problem& problem) { return "why " + problem.name; }, now(), wall()},
                       rng);
    }
  }
  std::vector<core::health::Message> take() { return std::exchange(ledger.outbox, {}); }

  core::server::alert::Rule rule;
  core::health::Ledger ledger;
  std::map<std::string, Problem> problems;
  std::string silenced;
  std::chrono::seconds elapsed{};
  core::Rng rng{1};
  std::optional<core::server::alert::Alerter> alerter;
};

}  // namespace

TEST_CASE("a problem is announced once after the hold time, and once when it is over", "[alerts]") {
  Pager pager({.hold = 30s});
  const auto web = problem_of_job("web");
  pager.set(web);
  pager.run(29s);
  CHECK(pager.take().empty());
  pager.run(10min);
  const auto begun = pager.take();
  REQUIRE(begun.size() == 1);
  CHECK(begun[0].alerts.at(0).text == "why web");
  CHECK(!pager.alerter->next_deadline());
  pager.end(web);
  pager.run(10s);  // a short recovery ends nothing
  pager.set(web);
  pager.run(1min);
  CHECK(pager.take().empty());
  pager.end(web);
  pager.run(10min);
  const auto ended = pager.take();
  REQUIRE(ended.size() == 1);
  CHECK(ended[0].resolved);
  CHECK(ended[0].alerts.at(0).id == begun[0].alerts[0].id);
  CHECK(pager.ledger.open.empty());
  CHECK(!pager.alerter->next_deadline());
}

TEST_CASE("a problem that gets worse is announced again, but not each time that it swings", "[alerts]") {
  Pager pager({.hold = 5s});
  const auto web = problem_of_job("web");
  const auto swing = [&](std::chrono::seconds mild) {
    pager.set(web);
    pager.run(mild);
    pager.set(web, Severity::critical);
    pager.run(10s);
    return pager.take();
  };
  const auto first = swing(10s);
  REQUIRE(first.size() == 2);
  CHECK(first[1].alerts.at(0).id == first[0].alerts.at(0).id);
  CHECK(first[1].alerts[0].severity == Severity::critical);
  CHECK(first[1].milder.at(0).severity == Severity::warning);
  CHECK(swing(1min).empty());
  CHECK(swing(6min).size() == 1);
}

TEST_CASE("a new leader repeats no alert, and ends those of its predecessor", "[alerts]") {
  Pager pager({});
  pager.set(problem_of_job("web"));
  pager.set(problem_of_job("api"));
  pager.run(1s);
  REQUIRE(pager.take().size() == 1);
  if (GENERATE(false, true))  // the predecessor was of release 0.3
    for (auto& alert : pager.ledger.open) alert.problem.clear();
  pager.problems.erase(problem_of_job("api").id);
  pager.elect();
  pager.run(1min);
  const auto sent = pager.take();
  REQUIRE(sent.size() == 1);
  CHECK(sent[0].resolved);
  REQUIRE(sent[0].alerts.size() == 1);
  CHECK(sent[0].alerts[0].name == "api");
}

TEST_CASE("a new leader does not begin the hold time again", "[alerts]") {
  Pager pager({.hold = 1h});
  pager.set(problem_of_job("web"));
  pager.run(59min);
  pager.elect();
  pager.run(59s);
  CHECK(pager.take().empty());
  pager.run(2s);
  CHECK(pager.take().size() == 1);
}

TEST_CASE("nodes that fail one after the other are one message, with the jobs that lost them", "[alerts]") {
  Pager pager({.gather = 21s});
  for (int n = 0; n < 20; ++n) {
    pager.set(problem_of_node("n" + std::to_string(n)));
    pager.set(problem_of_job("job" + std::to_string(n), "default", CauseKind::node_lost));
    pager.run(1s);
  }
  pager.run(2min);
  const auto sent = pager.take();
  REQUIRE(sent.size() == 1);
  CHECK(sent[0].alerts.size() == 40);
  CHECK(sent[0].alerts[0].kind == AlertKind::node);
}

TEST_CASE("a rule takes only its namespaces and kinds", "[alerts]") {
  Pager pager({.namespaces = {"prod-*"}, .kinds = {AlertKind::job}});
  for (const auto& problem :
       {problem_of_job("a", "prod-eu"), problem_of_job("b", "test"), problem_of_node("n")})
    pager.set(problem);
  pager.run(1min);
  REQUIRE(pager.ledger.open.size() == 1);
  CHECK(pager.ledger.open[0].name == "a");
}

TEST_CASE("what outlasts a silence is announced then", "[alerts]") {
  Pager pager({});
  pager.silenced = "web";
  pager.set(problem_of_job("web"));
  pager.set(problem_of_job("api"));
  pager.run(1min);
  CHECK(pager.ledger.open.size() == 1);
  pager.silenced.clear();
  pager.alerter->reconsider(pager.now());
  pager.run(1s);
  CHECK(pager.ledger.open.size() == 2);
}

TEST_CASE("while the receiver is away the outbox is bounded, and no problem is lost", "[alerts]") {
  Pager pager({});
  for (int n = 0; n < 200; ++n) {
    pager.set(problem_of_job("job" + std::to_string(n)));
    pager.run(1s);
  }
  pager.end(problem_of_job("job199"));
  pager.run(1min);
  CHECK(pager.take().size() == 50);
  pager.run(1s);
  CHECK(pager.ledger.open.size() == 200);
  pager.run(1s);
  CHECK(pager.take().back().resolved);
}

TEST_CASE("alerts that do not fit into one chat message follow in the next", "[alerts]") {
  Pager pager({.format = core::health::AlertFormat::slack});
  for (int n = 0; n < 200; ++n) pager.set(problem_of_job("job" + std::to_string(n)));
  pager.run(1s);
  CHECK(pager.ledger.open.size() == 200);
  CHECK(pager.ledger.outbox.size() > 1);
}

TEST_CASE("each group that goes down is announced, but not each time that it swings", "[alerts]") {
  Pager pager({.hold = 5s});
  const auto down = [&](std::vector<std::string> groups, std::chrono::seconds time) {
    auto shop = problem_of_job("shop");
    shop.groups = std::move(groups);
    pager.set(shop, Severity::critical);
    pager.run(time);
    return pager.take();
  };
  const auto first = down({"mailer"}, 1min).at(0).alerts.at(0);
  CHECK(down({"mailer", "web"}, 3s).empty());
  const auto second = down({"mailer", "web"}, 3s).at(0).alerts.at(0);
  CHECK(second.id == first.id);
  CHECK(second.summary == "job shop: down; now down: web");
  CHECK(is_worse(second, first));
  pager.elect();
  CHECK(down({"mailer"}, 1min).empty());
  CHECK(down({"mailer", "web"}, 1min).empty());
  CHECK(down({"mailer"}, 6min).empty());
  CHECK(down({"mailer", "web"}, 1min).size() == 1);
  CHECK(!pager.alerter->next_deadline());
}
