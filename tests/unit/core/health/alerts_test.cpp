// SPDX-License-Identifier: MPL-2.0
#include "core/health/alerts.h"

#include <catch2/catch.hpp>

#include "core/health/alert_formats.h"
#include "tests/support/printers.h"

using namespace core::health;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

constexpr core::WallTime kMidnight{1'700'000'000'000'000'000};

Alert of_job(const std::string& name, const std::string& ns = "default") {
  return {.kind = AlertKind::job, .ns = ns, .name = name, .summary = "job " + name + ": down"};
}
Alert of_node(const std::string& name) { return {.kind = AlertKind::node, .name = name, .summary = name}; }

struct Pager {
  explicit Pager(Alerter::Rule given) : rule(std::move(given)), alerter(rule) {}
  void run(std::chrono::seconds time) {
    for (const auto end = elapsed + time; elapsed < end; elapsed += 1s) {
      const Alerter::Facts facts{problems, silences, [](const Alert& one) { return "why " + one.name; },
                                 core::Instant(1h) + elapsed, kMidnight + elapsed};
      if (auto next = alerter.step(ledger, facts, rng)) ledger = std::move(*next);
    }
  }
  std::vector<Message> take() { return std::exchange(ledger.outbox, {}); }

  Alerter::Rule rule;
  Alerter alerter;
  Ledger ledger;
  std::vector<Alert> problems;
  std::vector<Silence> silences;
  std::chrono::seconds elapsed{};
  core::Rng rng{1};
};

}  // namespace

TEST_CASE("a trouble is announced once after the hold time, and once when it is over", "[alerts]") {
  Pager pager({.hold = 30s});
  pager.problems = {of_job("web")};
  pager.run(29s);
  CHECK(pager.take().empty());
  pager.run(10min);
  const auto begun = pager.take();
  REQUIRE(begun.size() == 1);
  CHECK(begun[0].alerts.at(0).text == "why web");
  pager.problems.clear();
  pager.run(10s);  // a short recovery ends nothing
  pager.problems = {of_job("web")};
  pager.run(1min);
  CHECK(pager.take().empty());
  pager.problems.clear();
  pager.run(10min);
  const auto ended = pager.take();
  REQUIRE(ended.size() == 1);
  CHECK(ended[0].resolved);
  CHECK(ended[0].alerts.at(0).id == begun[0].alerts[0].id);
  CHECK(pager.ledger.open.empty());
}

TEST_CASE("a new leader repeats no alert, and ends those of its predecessor", "[alerts]") {
  Pager pager({});
  pager.problems = {of_job("web"), of_job("api")};
  pager.run(1s);
  REQUIRE(pager.take().size() == 1);
  pager.alerter = Alerter(pager.rule);
  pager.problems.pop_back();
  pager.run(1min);
  const auto sent = pager.take();
  REQUIRE(sent.size() == 1);
  CHECK(sent[0].resolved);
  CHECK(sent[0].alerts.size() == 1);
  CHECK(sent[0].alerts[0].name == "api");
}

TEST_CASE("nodes that fail one after the other are one message, with the jobs that lost them", "[alerts]") {
  Pager pager({.gather = 21s});
  for (int n = 0; n < 20; ++n) {
    pager.problems.push_back(of_node("n" + std::to_string(n)));
    pager.problems.push_back(of_job("job" + std::to_string(n)));
    pager.problems.back().follows_node = true;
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
  pager.problems = {of_job("a", "prod-eu"), of_job("b", "test"), of_node("n")};
  pager.run(1min);
  REQUIRE(pager.ledger.open.size() == 1);
  CHECK(pager.ledger.open[0].name == "a");
}

TEST_CASE("what outlasts a silence is announced then", "[alerts]") {
  Pager pager({});
  pager.silences.emplace_back().until = {kMidnight + 1min};
  pager.silences[0].name = "we*";
  pager.problems = {of_job("web"), of_job("api")};
  pager.run(59s);
  CHECK(pager.ledger.open.size() == 1);
  pager.run(2s);
  CHECK(pager.ledger.open.size() == 2);
}

TEST_CASE("while the receiver is away the outbox is bounded, and no lasting trouble is lost", "[alerts]") {
  Pager pager({});
  for (int n = 0; n < 200; ++n) {
    pager.problems.push_back(of_job("job" + std::to_string(n)));
    pager.run(1s);
  }
  CHECK(pager.take().size() == 50);
  pager.run(1s);
  CHECK(pager.ledger.open.size() == 200);
}

TEST_CASE("what a job's author wrote is no markup, mention or header", "[alerts]") {
  auto alert = of_job("<!channel>\r\nPriority: min");
  alert.text = "``` @all <https://x.example|click>";
  const Message message{"id", false, {alert}};
  const auto slack = post_of(message, AlertFormat::slack, {"global", "ops"}).body;
  CHECK_THAT(slack, Contains("&lt;!channel&gt;") && Contains("''"
                                                             "' @all &lt;https"));
  for (const auto& [name, value] : post_of(message, AlertFormat::ntfy, {"global", "ops"}).headers)
    CHECK(value.find_first_of("\r\n") == std::string::npos);
}
