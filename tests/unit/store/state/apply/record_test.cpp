// SPDX-License-Identifier: MPL-2.0
// What operators set by name: namespaces and node pools.
#include "core/model/settings/name_space.h"
#include "core/model/settings/node_pool.h"
#include "core/model/stored_record.h"
#include "tests/unit/store/state/reading.h"

using namespace core::model;
using core::Errc;
using test::Json;
using test::Names;

namespace {

struct Records : test::Reading {
  static Record ns(const std::string& name, const std::string& description = "") {
    Namespace value;
    value.name = name;
    value.description = description;
    return to_record(value);
  }
  static Record pool(const std::string& name) {
    NodePool value;
    value.name = name;
    return to_record(value);
  }
  core::Index put(Record record) {
    return scene.done(RecordsChanged{.only_if = {}, .records = {std::move(record)}, .removed = {}});
  }
  static RecordsChanged removing(RecordKind kind, const std::string& name) {
    return {.only_if = {}, .records = {}, .removed = {{kind, name}}};
  }

  store::state::Answer answer(core::server::QueryRequest request, const std::string& filter = "") {
    return test::good(store::state::answer(reader, {.request = std::move(request), .filter = filter}));
  }
  Names names(RecordKind kind, const std::string& filter = "") {
    return Json(answer(core::server::ListRecords{kind}, filter).json).column("Name");
  }
};

}  // namespace

TEST_CASE("there are a namespace and two pools before anybody made any", "[state][records]") {
  Records r;
  CHECK(r.names(RecordKind::name_space) == Names{"\"default\""});
  CHECK(r.names(RecordKind::node_pool) == Names{"\"all\"", "\"default\""});
  CHECK(r.scene.view().record({RecordKind::name_space, "default"}) != nullptr);
}

TEST_CASE("namespaces are listed with their indexes, chosen by a filter, and found by name",
          "[state][records]") {
  Records r;
  const auto made = r.put(Records::ns("apps", "of teams"));
  const auto changed = r.put(Records::ns("apps", "of all"));
  CHECK(r.names(RecordKind::name_space) == Names{"\"apps\"", "\"default\""});
  CHECK(r.names(RecordKind::name_space, "Description contains \"of all\"") == Names{"\"apps\""});
  const Json apps(r.answer(core::server::GetRecord{RecordKind::name_space, "apps"}).json);
  CHECK(apps.member("Description") == "\"of all\"");
  CHECK(apps.member("CreateIndex") == to_string(made));
  CHECK(apps.member("ModifyIndex") == to_string(changed));
  CHECK(apps.member("Hash").size() > 40);
  CHECK(r.answer(core::server::ListRecords{RecordKind::name_space}).index == changed);
  CHECK_FALSE(r.answer(core::server::GetRecord{RecordKind::name_space, "other"}).found);
}

TEST_CASE("what says the same again is not written again", "[state][records]") {
  Records r;
  r.put(Records::ns("apps"));
  r.put(Records::ns("apps"));
  CHECK(r.scene.changes.empty());
}

TEST_CASE("a namespace with a job that is not over stays", "[state][records]") {
  Records r;
  r.put(Records::ns("apps"));
  auto job = test::JobBuilder("db").with([](Job& j) { j.ns = "apps"; }).build();
  r.scene.done(r.scene.registration(job, 7));
  const auto error = r.scene.refused(Records::removing(RecordKind::name_space, "apps"));
  CHECK(error.code == Errc::rejected);
  CHECK(error.detail == "namespace \"apps\" has non-terminal jobs in regions: []");
  r.scene.done(r.scene.ending(7));
  r.scene.done(JobDeregistered{.job = {"apps", {"db"}}, .purge = true, .evals = {}});
  r.scene.done(Records::removing(RecordKind::name_space, "apps"));
  CHECK(r.scene.view().record({RecordKind::name_space, "apps"}) == nullptr);
}

TEST_CASE("a pool with a node stays, and one that a node names is made", "[state][records]") {
  Records r;
  r.scene.done(NodeRegistered{test::NodeBuilder(3).with([](Node& n) { n.node_pool = "gpu"; }).build(), {}});
  CHECK(r.names(RecordKind::node_pool) == Names{"\"all\"", "\"default\"", "\"gpu\""});
  CHECK(r.scene.refused(Records::removing(RecordKind::node_pool, "gpu")).detail ==
        "node pool \"gpu\" has nodes in regions: []");
  r.scene.done(NodesDeregistered{.nodes = {core::NodeId{test::uuid(3)}}, .evals = {}, .collected_by = ""});
  r.scene.done(Records::removing(RecordKind::node_pool, "gpu"));
}

TEST_CASE("records change only if they are what they were thought to be", "[state][records]") {
  Records r;
  const auto index = r.put(Records::ns("apps"));
  const auto only_if = [](core::Index modify_index) {
    return RecordsChanged{.only_if = {{{RecordKind::name_space, "apps"}, modify_index}},
                          .records = {Records::ns("apps", "new")},
                          .removed = {}};
  };
  CHECK(r.scene.refused(only_if({})).code == Errc::conflict);
  CHECK(r.scene.refused(only_if(index.next())).code == Errc::conflict);
  r.scene.done(only_if(index));
}

TEST_CASE("records are there after a restart", "[state][records]") {
  Records r;
  r.put(Records::ns("apps", "kept"));
  r.put(Records::pool("gpu"));
  auto again = store::state::StateMachine::open(r.path);
  REQUIRE(again.ok());
  const auto apps = again->view()->record({RecordKind::name_space, "apps"});
  REQUIRE(apps != nullptr);
  CHECK(decode_record<Namespace>(*apps).value().description == "kept");
  std::size_t pools = 0;
  again->view()->each_record(RecordKind::node_pool, [&](const RecordPtr&) { ++pools; });
  CHECK(pools == 3);
}

TEST_CASE("a loaded state knows when its last record was removed", "[state][records]") {
  Records r;
  r.put(Records::ns("old"));
  r.put(Records::ns("apps"));
  const auto removed = r.scene.done(Records::removing(RecordKind::name_space, "old"));
  const auto again = store::state::StateMachine::open(r.path);
  REQUIRE(again.ok());
  CHECK(again->view()->records_index() == removed);
}
