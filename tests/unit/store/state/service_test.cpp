// SPDX-License-Identifier: MPL-2.0
// The cluster's own catalogue of services.
#include "tests/unit/store/state/reading.h"

using core::model::ClientStatus;
using core::model::ServiceRegistration;
using core::server::Ask;
using test::Json;

namespace {

ServiceRegistration instance_on(const core::model::Allocation& alloc, const std::string& name,
                                std::vector<std::string> tags = {}) {
  ServiceRegistration out;
  out.id = core::model::services_prefix(alloc.id) + "main-" + name + "-http";
  out.service_name = name;
  out.ns = alloc.ns;
  out.node_id = alloc.node_id;
  out.job_id = alloc.job_id;
  out.alloc_id = alloc.id;
  out.tags = std::move(tags);
  out.address = "10.0.0.5";
  out.port = 80;
  return out;
}

// Allocations 1 to 3 are placed.
struct Catalogue : test::Reading {
  Catalogue() { scene.done(scene.placing(1, 3)); }

  core::Index enter(std::uint64_t n, const std::string& name, std::vector<std::string> tags = {}) {
    return scene.done(core::model::ServicesChanged{
        .services = {instance_on(*scene.alloc(n), name, std::move(tags))}, .removed = {}});
  }
  store::state::Answer answer(Ask ask, const std::string& id = "", const std::string& choose = "") {
    core::server::Query query;
    query.ask = ask;
    query.id = id;
    query.choose = choose;
    return test::good(store::state::answer(reader, query));
  }
  std::size_t instances(const std::string& name) { return Json(answer(Ask::service, name).json).size(); }
};

}  // namespace

TEST_CASE("services are listed by name, with the tags of all their instances", "[state][services]") {
  Catalogue c;
  CHECK(c.answer(Ask::services).json == "[]");
  c.enter(1, "web", {"b"});
  const auto index = c.enter(2, "web", {"a", "b"});
  c.enter(3, "db");
  CHECK(
      c.answer(Ask::services).json ==
      R"([{"Namespace":"default","Services":[{"ServiceName":"db","Tags":[]},{"ServiceName":"web","Tags":["a","b"]}]}])");
  CHECK(c.instances("web") == 2);
  CHECK(c.instances("other") == 0);
  CHECK(c.answer(Ask::services).index > index);
  CHECK(Json(c.answer(Ask::job_services, "web").json).size() == 3);
  CHECK(Json(c.answer(Ask::alloc_services, c.scene.alloc(1)->id.text).json).size() == 1);
  CHECK_FALSE(c.answer(Ask::job_services, "other").found);
}

TEST_CASE("a service goes when its allocation is over, and does not come back", "[state][services]") {
  Catalogue c;
  c.enter(1, "web");
  c.enter(2, "web");
  c.scene.done(
      c.scene.reporting(1, GENERATE(ClientStatus::complete, ClientStatus::failed, ClientStatus::lost)));
  CHECK(c.instances("web") == 1);
  c.enter(1, "web");
  CHECK(c.instances("web") == 1);
  CHECK(c.scene.view().services_of(c.scene.alloc(1)->id).empty());
}

TEST_CASE("services go with their node", "[state][services]") {
  Catalogue c;
  c.enter(1, "web");
  c.scene.done(
      core::model::NodesDeregistered{.nodes = {c.scene.node(1)->id}, .evals = {}, .collected_by = ""});
  CHECK(c.instances("web") == 0);
}

TEST_CASE("entering a service again as it is changes nothing", "[state][services]") {
  Catalogue c;
  c.enter(1, "web", {"a"});
  const auto before = c.answer(Ask::service, "web");
  c.enter(1, "web", {"a"});
  CHECK(c.scene.changes.empty());
  CHECK(c.answer(Ask::service, "web").index == before.index);
}

TEST_CASE("the same few instances are chosen for the same key", "[state][services]") {
  Catalogue c;
  for (std::uint64_t n = 1; n <= 3; ++n) c.enter(n, "web");
  const auto chosen = c.answer(Ask::service, "web", "2|key").json;
  CHECK(Json(chosen).size() == 2);
  CHECK(c.answer(Ask::service, "web", "2|key").json == chosen);
  CHECK(c.answer(Ask::service, "web", "9|key").json == c.answer(Ask::service, "web").json);
}

TEST_CASE("the catalogue is read again as it was written", "[state][services]") {
  Catalogue c;
  c.enter(1, "web", GENERATE(std::vector<std::string>{}, std::vector<std::string>{"a"}));
  REQUIRE(c.scene.state.commit().ok());
  const auto again = store::state::StateMachine::open(c.path);
  REQUIRE(again.ok());
  const auto id = c.scene.alloc(1)->id;
  REQUIRE(again->view()->services_of(id).size() == 1);
  CHECK(*again->view()->services_of(id)[0] == *c.scene.view().services_of(id)[0]);
}

TEST_CASE("metadata of a service is stored, and services of a release without it have none",
          "[state][services]") {
  const test::TempDir directory;
  const auto path = directory / "state.db";
  const std::map<std::string, std::string> meta{{"version", "2"}};
  const auto stored = [&] {
    const auto all = test::Scene(path).view().services_named("default", "web");
    REQUIRE(all.size() == 1);
    return all[0];
  };
  {
    test::Scene scene(path);
    scene.done(scene.placing(1, 1));
    auto service = instance_on(*scene.alloc(1), "web");
    service.meta = meta;
    scene.done(core::model::ServicesChanged{.services = {service}, .removed = {}});
  }
  CHECK(stored()->meta == meta);
  {
    auto db = store::Connection::open(path, {});
    REQUIRE(db.ok());
    REQUIRE(db->execute("DROP VIEW services; ALTER TABLE service DROP COLUMN meta; "
                        "CREATE VIEW services AS SELECT id FROM service; PRAGMA user_version = 14")
                .ok());
  }
  CHECK(stored()->meta.empty());
  CHECK(stored()->address == "10.0.0.5");
}

TEST_CASE("the version of a service changes with its instances, and with no others", "[state][services]") {
  Catalogue c;
  const auto versions = [&] {
    core::server::Query query;
    query.ask = Ask::services;
    query.wish = "versions";
    return test::good(store::state::answer(c.reader, query)).json;
  };
  const auto entry = [](const std::string& name, int instances, core::Index index) {
    return R"({"Namespace":"default","ServiceName":")" + name + R"(","Instances":)" +
           std::to_string(instances) + R"(,"ModifyIndex":)" + std::to_string(index.value) + "}";
  };
  c.enter(1, "web");
  const auto web = c.enter(2, "web"), db = c.enter(3, "db");
  CHECK(versions() == "[" + entry("db", 1, db) + "," + entry("web", 2, web) + "]");
  c.scene.done(c.scene.reporting(1, ClientStatus::complete));
  CHECK(versions() == "[" + entry("db", 1, db) + "," + entry("web", 1, web) + "]");
}
