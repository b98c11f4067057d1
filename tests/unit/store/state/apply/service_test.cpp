// SPDX-License-Identifier: MPL-2.0
// The cluster's own catalogue of services.
#include "core/server/queries/view_answers.h"
#include "core/server/reads.h"
#include "tests/unit/store/state/reading.h"

using core::model::ClientStatus;
using core::model::ServiceRegistration;
using core::server::Query;
using core::server::QueryAnswer;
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

Query about(const std::string& name) { return {core::server::GetService{name}}; }

// Allocations 1 to 3 are placed.
struct Catalogue : test::Reading {
  Catalogue() { scene.done(scene.placing(1, 3)); }

  core::Index enter(std::uint64_t n, const std::string& name, std::vector<std::string> tags = {}) {
    return scene.done(core::model::ServicesChanged{
        .services = {instance_on(*scene.alloc(n), name, std::move(tags))}, .removed = {}});
  }
  store::state::Answer names() { return test::good(store::state::list_services(reader, {})); }
  QueryAnswer answer(const Query& query) const {
    auto found = core::server::view_answer(scene.view(), query);
    REQUIRE(found.ok());
    return *found;
  }
  test::Names ids(const Query& query) const { return Json(*answer(query).json).column("ID"); }
  std::size_t instances(const std::string& name) const { return ids(about(name)).size(); }
};

}  // namespace

TEST_CASE("services are listed by name, with the tags of all their instances", "[state][services]") {
  Catalogue c;
  CHECK(c.names().json == "[]");
  c.enter(1, "web", {"b"});
  const auto index = c.enter(2, "web", {"a", "b"});
  c.enter(3, "db");
  CHECK(
      c.names().json ==
      R"([{"Namespace":"default","Services":[{"ServiceName":"db","Tags":[]},{"ServiceName":"web","Tags":["a","b"]}]}])");
  CHECK(c.instances("web") == 2);
  CHECK(c.instances("other") == 0);
  CHECK(c.names().index > index);
  CHECK(c.ids({core::server::ListJobServices{"web"}}).size() == 3);
  CHECK(c.ids({core::server::ListAllocServices{c.scene.alloc(1)->id.text}}).size() == 1);
  CHECK(c.answer({core::server::ListJobServices{"other"}}).json == nullptr);
  CHECK(c.answer({core::server::ListAllocServices{"other"}}).json == nullptr);
}

TEST_CASE("pages of all namespaces have each service once, in either order", "[state][services]") {
  Catalogue c;
  c.enter(1, "db");
  c.enter(1, "web");
  auto elsewhere = instance_on(*c.scene.alloc(2), "api");
  elsewhere.ns = "shop";
  c.scene.done(core::model::ServicesChanged{.services = {elsewhere}, .removed = {}});
  store::state::ListOptions options{.ns = "*", .per_page = 1, .reverse = GENERATE(false, true)};
  test::Names listed;
  do {
    const auto page = test::good(store::state::list_services(c.reader, options));
    for (const std::string name : {"db", "web", "api"})
      if (page.json.find('"' + name + '"') != std::string::npos) listed.push_back(name);
    options.next_token = page.next_token;
  } while (!options.next_token.empty() && listed.size() < 10);
  CHECK(listed == (options.reverse ? test::Names{"api", "web", "db"} : test::Names{"db", "web", "api"}));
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
  const auto before = c.answer(about("web"));
  c.enter(1, "web", {"a"});
  CHECK(c.scene.changes.empty());
  CHECK(c.answer(about("web")).index == before.index);
}

TEST_CASE("the same few instances are chosen for the same key", "[state][services]") {
  Catalogue c;
  for (std::uint64_t n = 1; n <= 3; ++n) c.enter(n, "web");
  auto query = about("web");
  query.request.as<core::server::GetService>().choose = "2|key";
  const auto chosen = c.ids(query);
  CHECK(chosen.size() == 2);
  CHECK(c.ids(query) == chosen);
  query.request.as<core::server::GetService>().choose = "9|key";
  CHECK(c.ids(query) == c.ids(about("web")));
  query.request.as<core::server::GetService>().choose = GENERATE("2", "0|key", "2|", "two|key");
  CHECK_FALSE(core::server::view_answer(c.scene.view(), query).ok());
}

TEST_CASE("instances are filtered, reversed and paged", "[state][services]") {
  Catalogue c;
  for (std::uint64_t n = 1; n <= 3; ++n) c.enter(n, "web", {n == 2 ? "blue" : "green"});
  auto all = c.ids(about("web"));
  REQUIRE(std::is_sorted(all.begin(), all.end()));
  auto query = about("web");
  query.reverse = GENERATE(false, true);
  if (query.reverse) std::reverse(all.begin(), all.end());
  query.per_page = 2;
  CHECK(c.ids(query) == test::Names{all[0], all[1]});
  query.next_token = c.answer(query).next_token;
  CHECK(c.ids(query) == test::Names{all[2]});
  CHECK(c.answer(query).next_token.empty());
  query = about("web");
  query.filter = "blue in Tags";
  CHECK(Json(*c.answer(query).json).column("Tags") == test::Names{R"(["blue"])"});
}

TEST_CASE("a service is found and watched in its namespace, or in all", "[state][services]") {
  Catalogue c;
  c.enter(1, "web");
  c.enter(1, "web2");
  auto other = instance_on(*c.scene.alloc(2), "web");
  other.ns = "shop";
  c.scene.done(core::model::ServicesChanged{.services = {other}, .removed = {}});
  const auto touched = core::server::touched(c.scene.changes.front());
  const auto [ns, count, woken] = GENERATE(table<std::string, std::size_t, bool>(
      {{"default", 1, false}, {"shop", 1, true}, {"none", 0, false}, {"*", 2, true}}));
  auto query = about("web");
  query.ns = ns;
  CHECK(c.ids(query).size() == count);
  CHECK((std::count(touched.begin(), touched.end(), core::server::watch_key(query)) == 1) == woken);
}

TEST_CASE("an instance that gets another name is found under that one only", "[state][services]") {
  Catalogue c;
  c.enter(1, "web");
  auto renamed = instance_on(*c.scene.alloc(1), "web");
  renamed.service_name = "site";
  c.scene.done(core::model::ServicesChanged{.services = {renamed}, .removed = {}});
  CHECK(c.instances("web") == 0);
  CHECK(c.instances("site") == 1);
}

TEST_CASE("the index of services is that of their last change, also of a removal before a restart",
          "[state][services]") {
  Catalogue c;
  CHECK(c.answer(about("web")).index == core::Index{1});
  c.enter(1, "web");
  const auto entered = c.enter(2, "web");
  c.scene.done(c.scene.reporting(3, ClientStatus::running));
  CHECK(c.answer(about("web")).index == entered);
  const auto removed = c.scene.done(c.scene.reporting(2, ClientStatus::complete));
  CHECK(c.answer(about("web")).index == removed);
  REQUIRE(c.scene.state.commit().ok());
  const auto again = store::state::StateMachine::open(c.path);
  REQUIRE(again.ok());
  CHECK(again->view()->services_index() == removed);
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
    return test::good(store::state::answer(c.reader, {core::server::ListServices{.versions = true}})).json;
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
