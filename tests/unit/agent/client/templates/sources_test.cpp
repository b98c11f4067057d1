// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/sources.h"

#include "agent/client/templates/cluster_answers.h"

#include <catch2/catch.hpp>

#include "tests/support/test_loop.h"

using namespace agent::client;
using core::tmpl::Need;

namespace {

const Need kPort{.source = Need::Source::key, .path = "shop/port"},
    kDb{.source = Need::Source::service, .path = "db"};

net::http::Response answering(int status, const std::string& body, const std::string& index = "7") {
  net::http::Response out{.status = status, .headers = {}, .body = core::Bytes(body)};
  out.headers.add("X-Consul-Index", index);
  return out;
}

struct Rig {
  support::TestLoop t;
  struct Question {
    Need need;
    std::uint64_t index;
    net::uv::Done<SourceAnswer> done;
  };
  std::vector<Question> asked;
  int given_up = 0;
  TemplateSources sources{t.loop,
                          [this](const Need& need, std::uint64_t index, net::uv::Done<SourceAnswer> done) {
                            asked.push_back({need, index, std::move(done)});
                            return [this] { ++given_up; };
                          },
                          core::Logger()};
};

}  // namespace

TEST_CASE("one watch does for many tasks, as long as one of them needs it", "[client][template]") {
  Rig rig;
  int news = 0;
  const core::client::TaskId a{{"a1"}, "web"}, b{{"a2"}, "web"};
  rig.sources.follow(a, {kPort}, [&] { ++news; });
  rig.sources.follow(b, {kPort}, [&] { ++news; });
  REQUIRE(rig.asked.size() == 1);
  CHECK(rig.asked[0].index == 0);
  rig.asked[0].done(SourceAnswer{core::tmpl::Value(std::string("80")), 5});
  CHECK(news == 2);
  CHECK(rig.sources.known_to(a).size() == 1);
  REQUIRE(rig.asked.size() == 2);
  CHECK(rig.asked[1].index == 5);
  // The wait was over, without news.
  rig.asked[1].done(SourceAnswer{core::tmpl::Value(std::string("80")), 5});
  CHECK(news == 2);
  rig.sources.forget(a);
  CHECK(rig.given_up == 0);
  rig.sources.forget(b);
  CHECK(rig.given_up == 1);
  CHECK(rig.sources.known_to(b).empty());
}

TEST_CASE("what is known stays when its source is gone", "[client][template]") {
  Rig rig;
  const core::client::TaskId a{{"a1"}, "web"};
  rig.sources.follow(a, {kPort}, [] {});
  rig.asked.at(0).done(SourceAnswer{core::tmpl::Value(std::string("80")), 5});
  rig.asked.at(1).done(core::Error{core::Errc::unavailable, "connection refused"});
  CHECK(rig.sources.known_to(a).size() == 1);
  CHECK(rig.asked.size() == 2);  // not at once
  net::uv::Timer look(rig.t.loop, [&] { rig.t.stop(); });
  look.arm(rig.t.loop.now() + std::chrono::milliseconds(300));
  rig.t.run();
  REQUIRE(rig.asked.size() == 3);
  CHECK(rig.asked[2].index == 5);
}

TEST_CASE("what one task had asked for is news to the next", "[client][template]") {
  Rig rig;
  rig.sources.follow({{"a1"}, "web"}, {kPort}, [] {});
  rig.asked.at(0).done(SourceAnswer{core::tmpl::Value(std::string("80")), 5});
  rig.sources.follow({{"a2"}, "web"}, {kPort}, [&] { rig.t.stop(); });
  rig.t.run();
}

TEST_CASE("Consul is asked for keys and services, and its answers read", "[client][template]") {
  CHECK(consul_target(kPort, 7, std::chrono::minutes(5)) == "/v1/kv/shop/port?stale=true&index=7&wait=300s");
  CHECK(consul_target({.source = Need::Source::service, .path = "db", .datacenter = "dc 2", .near = "_agent"},
                      0, std::chrono::minutes(5)) ==
        "/v1/health/service/db?dc=dc%202&near=_agent&stale=true&index=0&wait=300s");
  CHECK_FALSE(consul_target({.source = Need::Source::secret, .path = "x"}, 0, std::chrono::minutes(5)));

  const auto port = consul_answer(kPort, answering(200, R"([{"Key":"shop/port","Value":"ODA="}])"));
  REQUIRE(port.ok());
  CHECK(port->index == 7);
  CHECK(*port->value.text() == "80");
  CHECK_FALSE(consul_answer(kPort, answering(404, ""))->value.valid());
  CHECK_FALSE(consul_answer(kPort, answering(500, "No cluster leader")).ok());
  CHECK_FALSE(consul_answer(kPort, answering(200, "<html>")).ok());

  const auto db = consul_answer(
      kDb,
      answering(
          200,
          R"([{"Node":{"Node":"n1","Address":"192.0.2.1"},"Service":{"ID":"db-1","Service":"db","Port":5432,"Tags":["b","a"]},
    "Checks":[{"CheckID":"x","Status":"passing"},{"CheckID":"y","Status":"warning"}]}])"));
  REQUIRE(db.ok());
  const auto* one = db->value.list()->at(0).record();
  CHECK(*one->find("Address")->text() == "192.0.2.1");
  CHECK(*one->find("Status")->text() == "warning");
}

TEST_CASE("the cluster's own services are read", "[client][template]") {
  const std::string instances =
      R"([{"ID":"_nomad-task-a1-x","ServiceName":"db","Address":"192.0.2.1","Port":5432,"Tags":["b"],"Meta":{"v":"2"},"JobID":"shop","AllocID":"a1"}])";
  const auto one = cluster_answer({.source = Need::Source::nomad_service, .path = "db"}, &instances);
  REQUIRE(one.ok());
  const auto* db = one->list()->at(0).record();
  CHECK(*db->find("Address")->text() == "192.0.2.1");
  CHECK(*db->find("Port")->whole() == 5432);
  CHECK(*db->find("JobID")->text() == "shop");
  CHECK(*db->find("ServiceMeta")->map()->at("v").text() == "2");
  const std::string names =
      R"([{"Namespace":"default","Services":[{"ServiceName":"db","Tags":["b","a"]},{"ServiceName":"web","Tags":[]}]}])";
  const auto all = cluster_answer({.source = Need::Source::nomad_services}, &names);
  REQUIRE(all.ok());
  CHECK(all->size() == 2);
  CHECK_FALSE(cluster_query({.source = Need::Source::key, .path = "x"}, 0, {}));
}

TEST_CASE("the cluster's own variables are read", "[client][template]") {
  const Need shop{.source = Need::Source::variable, .path = "nomad/jobs/shop", .space = "other"};
  const auto query = cluster_query(shop, 7, {});
  REQUIRE(query.has_value());
  CHECK(query->id == "nomad/jobs/shop");
  CHECK(query->ns == "other");
  const std::string stored = R"({"Namespace":"other","Path":"nomad/jobs/shop","Items":{"user":"a"}})";
  const auto variable = cluster_answer(shop, &stored);
  REQUIRE(variable.ok());
  CHECK(variable->map()->size() == 1);
  CHECK_FALSE(cluster_answer(shop, nullptr)->valid());
  const Need all{.source = Need::Source::variables, .path = "nomad/"};
  CHECK(cluster_query(all, 0, {})->prefix == "nomad/");
  const std::string listed = R"([{"Path":"nomad/jobs"},{"Path":"nomad/jobs/shop"}])";
  CHECK(cluster_answer(all, &listed)->size() == 2);
}

TEST_CASE("no task is told what another one may read", "[client][template]") {
  Rig rig;
  const Need secret{.source = Need::Source::secret, .path = "shop"};
  const core::client::TaskId a{{"a1"}, "web"}, b{{"a2"}, "web"};
  rig.sources.follow(a, {secret}, [] {});
  rig.sources.follow(b, {secret}, [] {});
  REQUIRE(rig.asked.size() == 2);
  CHECK(rig.asked[0].need.space == "a1/web");
  rig.asked[0].done(SourceAnswer{
      .value = core::tmpl::Value(std::string("x")), .index = 0, .again = std::chrono::minutes(5)});
  CHECK(rig.sources.known_to(a).contains(secret));
  CHECK(rig.sources.known_to(b).empty());
}

TEST_CASE("a new index with the same content is no news", "[client][template]") {
  Rig rig;
  int news = 0;
  rig.sources.follow({{"a1"}, "web"}, {kPort}, [&] { ++news; });
  const auto answer = [&](const std::string& value, std::uint64_t index) {
    const auto done = rig.asked.back().done;
    done(SourceAnswer{core::tmpl::Value(value), index});
  };
  answer("80", 5);
  answer("80", 6);
  CHECK(news == 1);
  CHECK(rig.asked.back().index == 6);
  answer("81", 7);
  CHECK(news == 2);
  // The source has lost its state, and is at the same index again.
  answer("82", 7);
  CHECK(news == 3);
}

TEST_CASE("watches move when needs come to mean something else", "[client][template]") {
  support::TestLoop t;
  std::vector<Need> asked;
  std::optional<Need> meaning = kDb;
  TemplateSources sources(
      t.loop,
      [&](const Need& need, std::uint64_t, const net::uv::Done<SourceAnswer>&) {
        asked.push_back(need);
        return std::function<void()>();
      },
      core::Logger(), [&](const auto&, const Need&) { return meaning; });
  const core::client::TaskId task{{"a1"}, "web"};
  sources.follow(task, {kDb}, [] {});
  meaning->source = Need::Source::nomad_service;
  sources.reconsider();
  REQUIRE(asked.size() == 2);
  CHECK(asked[1].source == Need::Source::nomad_service);
}

TEST_CASE("a task is told when the servers refuse a variable, but not when they cannot answer",
          "[client][template]") {
  Rig rig;
  int news = 0;
  const core::client::TaskId task{{"a1"}, "web"};
  const Need theirs{.source = Need::Source::variable, .path = "theirs"},
      unknown{.source = Need::Source::variable, .path = "unknown"};
  rig.sources.follow(task, {theirs, unknown}, [&] { ++news; });
  CHECK_FALSE(rig.sources.denies(task, theirs));
  rig.asked.at(1).done(core::Error{core::Errc::not_found, "no such task is known to run on the node"});
  CHECK(news == 0);
  rig.asked.at(0).done(core::Error{core::Errc::denied, "Permission denied"});
  CHECK(news == 1);
  CHECK(rig.sources.denies(task, theirs));
  CHECK_FALSE(rig.sources.denies(task, unknown));
}
