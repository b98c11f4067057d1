// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/consul_logins.h"

#include "tests/unit/core/client/hooks/rig.h"

using namespace test::hooks;

namespace {

const tmpl::Need kKey{.source = tmpl::Need::Source::key, .path = "shop/name"};
const Settings kWithLogins{.consul_logins = true};

}  // namespace

TEST_CASE("a template asks Consul only when it is known with whose token", "[client][consul]") {
  const std::string token = GENERATE("", "of-the-task");
  Rig rig(alloc_with([](model::Task& task) { task.templates = {file_with("noop")}; }), kWithLogins);
  rig.prestart(Stage::templates);
  rig.render({kKey}, {kKey});
  rig.answer<LogInToConsul>(Error{Errc::unavailable, "no server answers"});
  CHECK(rig.open<QuerySource>().empty());
  CHECK(rig.told<client::TaskRemark>().back().text == "Waiting: no server answers");
  rig.pass(1min);
  rig.answer<LogInToConsul>(Response(token));
  const auto queries = rig.open<QuerySource>();
  REQUIRE(queries.size() == 1);
  CHECK(queries[0].login == (token.empty() ? std::nullopt : std::optional(rig.task)));
  CHECK(rig.open<WriteToken>().empty());
  rig.transition(TaskTransition::Kind::stopped);
  CHECK(rig.machine.empty());
}

TEST_CASE("a task with the identity for Consul starts with its token", "[client][consul]") {
  Rig rig(alloc_with([](model::Task& task) {
            task.identities.emplace_back().name = "consul_default";
            task.env["CONSUL_TOKEN"] = "its own";
          }),
          kWithLogins);
  rig.prestart(Stage::tokens);
  rig.answer<LogInToConsul>(Response(std::string("t-1")));
  CHECK_FALSE(rig.done);
  CHECK(rig.answer<WriteToken>().path == "secrets/consul_token");
  REQUIRE(rig.done);
  CHECK(std::get<Env>(*rig.done) == Env{{"CONSUL_HTTP_TOKEN", "t-1"}});
}
