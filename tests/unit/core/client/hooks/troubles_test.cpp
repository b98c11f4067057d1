// SPDX-License-Identifier: MPL-2.0
// Lasting failures behind templates become conditions.
#include "tests/unit/core/client/hooks/rig.h"

using namespace test::hooks;

namespace {

const tmpl::Need kWatchedKey{.source = tmpl::Need::Source::key, .path = "shop/port"};

model::AllocPtr alloc_with_template() {
  return alloc_with([](model::Task& task) { task.templates = {file_with("noop")}; });
}

void run_with_key(Rig& rig) {
  rig.prestart(Stage::templates);
  rig.render({kWatchedKey}, {kWatchedKey});
  rig.answer<QuerySource>(Response(SourceData{tmpl::Value(std::string("80")), 5}));
  rig.render({kWatchedKey}, {}, true);
  rig.transition(TaskTransition::Kind::started);
}

void set_watched_key(Rig& rig, const tmpl::Value& value, std::uint64_t index, bool missing) {
  rig.answer<QuerySource>(Response(SourceData{value, index}));
  rig.pass(5s);
  rig.render({kWatchedKey}, missing ? std::set{kWatchedKey} : std::set<tmpl::Need>{});
}

}  // namespace

TEST_CASE("data that stays missing is a condition until it is back", "[client][conditions]") {
  Rig rig(alloc_with_template());
  run_with_key(rig);
  set_watched_key(rig, tmpl::Value(), 6, true);
  set_watched_key(rig, tmpl::Value(std::string("81")), 7, false);
  rig.pass(1min);
  CHECK(rig.told<client::ConditionChanged>().empty());

  set_watched_key(rig, tmpl::Value(), 8, true);
  rig.pass(1min);
  rig.pass(1h);
  REQUIRE(rig.told<client::ConditionChanged>().size() == 1);
  CHECK(rig.told<client::ConditionChanged>()[0].kind == model::ConditionKind::template_missing);
  CHECK(rig.told<client::ConditionChanged>()[0].condition.value().subject == "Consul key shop/port");

  set_watched_key(rig, tmpl::Value(std::string("82")), 9, false);
  rig.pass(5s);
  CHECK_FALSE(rig.told<client::ConditionChanged>().at(1).condition);
}

TEST_CASE("a source that keeps failing is a condition", "[client][conditions]") {
  Rig rig(alloc_with_template());
  run_with_key(rig);
  rig.answer<QuerySource>(Error{Errc::unavailable, "connection refused"});
  rig.pass(10s);
  REQUIRE(rig.told<client::ConditionChanged>().size() == 1);
  CHECK(rig.told<client::ConditionChanged>()[0].kind == model::ConditionKind::template_source);
}

TEST_CASE("a condition of an earlier agent ends only if its cause is gone", "[client][conditions]") {
  const bool missing = GENERATE(false, true);
  Rig rig(alloc_with_template());
  rig.feed(TaskTransition{TaskTransition::Kind::started,
                          rig.task,
                          rig.alloc,
                          rig.now.wall,
                          {{.kind = model::ConditionKind::template_missing}}});
  rig.render({kWatchedKey}, missing ? std::set{kWatchedKey} : std::set<tmpl::Need>{});
  rig.pass(1min);
  CHECK(rig.told<client::ConditionChanged>().size() == (missing ? 0 : 1));
}
