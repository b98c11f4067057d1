// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/features/git/model/event.h"
#include "core/features/git/model/order.h"
#include "core/features/git/poll_timing.h"
#include "core/features/git/runs.h"
#include "core/features/git/server/commands.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/name_space.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"

using namespace core;

namespace {

git::Commit commit_of(char digit) { return {std::string(40, digit), "subject"}; }

struct FollowScene {
  FollowScene() { store(model::level_record(kLevel7)); }

  template <class Fact>
  void apply(Fact fact) {
    state.apply({model::Change{.index = state.index().next(), .fact = std::move(fact)}});
  }
  void store(model::Record record) { apply(model::RecordChanged{server::stored_record(std::move(record))}); }
  void add_namespace(const std::string& name) {
    model::Namespace ns;
    ns.name = name;
    store(model::to_record(std::move(ns)));
  }
  void add_variable(const std::string& ns, const std::string& path) {
    auto variable = std::make_shared<model::Variable>();
    variable->key = {ns, path};
    apply(model::VariableChanged{std::move(variable)});
  }

  // Returns the error's text.
  template <class Command>
  std::string send(Command command) {
    server::Setting setting{state, rng, ids, now, "global"};
    const auto prepared = prepare(std::move(command), setting);
    if (!prepared.ok()) return prepared.error().detail;
    const auto* write = std::get_if<server::Write>(&*prepared);
    if (write == nullptr) return "";
    const auto* stored = write->event.template get_if<model::GitSourceStored>();
    for (const auto& record :
         (stored != nullptr ? stored->records : *write->event.template get_if<model::RecordsChanged>())
             .records)
      store(record);
    auto next = source();
    git::advance_runs(next, state, now);
    store(git::record_of(next));
    return "";
  }
  std::string follow(const std::string& name, const std::string& ns = "") {
    followed = name;
    return send(server::FollowRepository{.name = name,
                                         .request = {{.url = "git@example.com:a.git", .ns = ns}},
                                         .sealed_key = {.key_id = "key", .bytes = "sealed"}});
  }
  std::string deploy(const std::string& confirmed = "") {
    return send(server::ChangeRepository{followed, server::GitVerb::deploy, "", confirmed});
  }
  void report(char digit, std::uint64_t revision) {
    REQUIRE(send(server::ReportBranches{followed, {revision, {{"main", commit_of(digit)}}}}).empty());
  }
  void report(char digit) { report(digit, source().revision); }
  void end_run(git::Outcome outcome) {
    auto next = source();
    next.production.runs.front().outcome = outcome;
    store(git::record_of(next));
  }

  git::Source source() const { return *state.get<git::Source>(followed); }
  // The first digit of each run's commit, the newest first.
  std::string runs() const {
    const auto all = source().production.runs;
    std::string out;
    for (const auto& run : all) out += run.commit.id.front();
    return out;
  }
  bool is_confirmed() const { return git::decode_order(source().production.order)->confirmed; }

  test::MemoryState state;
  std::string followed;
  Rng rng{1};
  UuidSeries ids{0};
  WallTime now = WallTime{} + 24h;
};

}  // namespace

TEST_CASE("a run that the owner asks for is of the commit that a later poll finds", "[git]") {
  FollowScene scene;
  REQUIRE(scene.follow("shop").empty());
  scene.report('1');
  scene.end_run(git::Outcome::reverted);
  const auto before = scene.source().revision;
  REQUIRE((GENERATE(true, false) ? scene.deploy() : scene.follow("shop") + scene.deploy()).empty());
  scene.report('1', before);
  CHECK(scene.runs() == "1");
  const char found = GENERATE('1', '2');
  scene.report(found);
  CHECK(scene.runs() == std::string{found, '1'});
}

TEST_CASE("a confirmation holds only for the commit that it names", "[git]") {
  FollowScene scene;
  REQUIRE(scene.follow("shop").empty());
  scene.report('1');
  CHECK_FALSE(scene.is_confirmed());
  scene.end_run(git::Outcome::refused);
  for (const auto* other : {"1", "22222222"})
    CHECK_THAT(scene.deploy(other), Catch::Contains("only the commit of the newest run"));
  REQUIRE(scene.deploy("11111111").empty());
  const char found = GENERATE('1', '2');
  scene.report(found);
  CHECK(scene.is_confirmed() == (found == '1'));
  scene.end_run(git::Outcome::deployed);
  scene.report('3');
  CHECK_FALSE(scene.is_confirmed());
}

TEST_CASE("a repository gets an existing namespace only if the owner names it", "[git]") {
  FollowScene scene;
  CHECK_THAT(scene.follow("default"), Catch::Contains("the namespace default exists"));
  scene.add_namespace("bank");
  CHECK_THAT(scene.follow("bank"), Catch::Contains("the namespace bank exists"));
  SECTION("with the command") { CHECK(scene.follow("bank", "bank").empty()); }
  SECTION("by storing the project's values in it, and nothing else") {
    scene.add_variable("bank", "compose/bank/env");
    const bool has_more = GENERATE(false, true);
    if (has_more) scene.add_variable("bank", "accounts");
    CHECK(scene.follow("bank").empty() == !has_more);
  }
}

TEST_CASE("a host that refuses is soon polled no more often than the settings say", "[git]") {
  git::Source source{.settings = {.poll = 5min}, .revision = 1};
  git::PollTiming timing;
  const auto start = WallTime{} + 24h;
  const auto polls = [&](int from, int to, bool fail) {
    std::vector<int> out;
    for (int second = from; second < to; ++second) {
      const auto now = start + std::chrono::seconds(second);
      // The task is restarted all the time during an outage.
      timing = from_json<git::PollTiming>(to_json(timing)).value();
      if (!timing.is_due(source, now)) continue;
      timing.note_poll(source, now, now, fail);
      out.push_back(second);
    }
    return out;
  };
  CHECK(polls(0, 1000, true) == std::vector{0, 5, 25, 105, 405, 705});
  source.failing_since = {start};
  CHECK_FALSE(timing.is_outage(source, start + 4min));
  CHECK(timing.is_outage(source, start + 6min));
  source.poked = {start};
  CHECK(polls(1000, 1400, false) == std::vector{1000, 1001, 1301});
  CHECK_FALSE(timing.is_outage(source, start + 1h));
  CHECK(timing.is_due(source, start));  // the clock was set back
}
