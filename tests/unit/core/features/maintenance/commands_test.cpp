// SPDX-License-Identifier: MPL-2.0
#include "core/features/maintenance/server/commands.h"

#include <catch2/catch.hpp>

#include "core/features/maintenance/server/orders.h"
#include "core/features/maintenance/server/plan.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::maintenance;

namespace {

const ProgramFile kProgram{"nomad", std::string(64, 'a'), 1, "amd64"};

struct Scene {
  Scene() {
    store(model::level_record(kLevel6));
    state.put(node);
  }
  void change(model::Fact fact) {
    state.apply({model::Change{.index = state.index().next(), .fact = std::move(fact)}});
  }
  void store(model::Record record) { change(model::RecordChanged{server::stored_record(std::move(record))}); }
  template <class Command>
  Status submit(const Command& command) {
    server::Setting setting{.view = state, .rng = rng, .eval_ids = ids, .now = {}, .region = "global"};
    TRY(const auto prepared, server::prepare(command, setting));
    const auto& event = *std::get<server::Write>(prepared).event.template get_if<model::RecordsChanged>();
    for (const auto& record : event.records) store(record);
    for (const auto& key : event.removed) change(model::RecordRemoved{state.record(key)});
    return Unit{};
  }
  Status report(bool allowed = true) {
    return submit(server::ReportClientMachine{node->id, node->secret_id, status, allowed});
  }
  std::string left_out(const Request& request) const {
    return plan_turns(state, {}, request)->machines.at(0).left_out;
  }

  test::MemoryState state;
  model::NodePtr node = test::NodeBuilder(1).attribute(model::kLevelAttribute, "6").share();
  MachineStatus status{.name = "one", .node = node->id, .architecture = "amd64", .boot = "first"};
  Rng rng{1};
  UuidSeries ids{1};
};

}  // namespace

TEST_CASE("a client reports only for itself", "[maintenance]") {
  Scene scene;
  CHECK_FALSE(scene.submit(server::ReportClientMachine{scene.node->id, "wrong", scene.status}).ok());
  SECTION("not for a server") { scene.status.server = ServerId{"leader"}; }
  SECTION("not for another node") { scene.status.node = NodeId{test::uuid(2)}; }
  CHECK(scene.report().error().code == Errc::denied);
}

TEST_CASE("the plan says why a machine is left out", "[maintenance]") {
  Scene scene;
  CHECK(scene.left_out({.reboots = true}) == "it has not allowed maintenance");
  REQUIRE(scene.report().ok());
  CHECK(scene.left_out({.reboots = true}).empty());
  CHECK(scene.left_out({.reboots = true, .only_required = true}) == "it asks for no reboot");
  scene.status.packaged = true;
  REQUIRE(scene.report().ok());
  CHECK(scene.left_out({.files = {kProgram}}) == "it needs the package for amd64");
  REQUIRE(scene.report(false).ok());
  CHECK(scene.left_out({.reboots = true}) == "it has not allowed maintenance");
}

TEST_CASE("a wrong request begins nothing", "[maintenance]") {
  Scene scene;
  REQUIRE(scene.report().ok());
  const auto request = GENERATE(
      Request{}, Request{.reboots = true, .files = {kProgram}}, Request{.files = {kProgram, kProgram}},
      Request{.files = {{"nomad", "../key", 1, "amd64"}}}, Request{.reboots = true, .timeout = 1s});
  CHECK(scene.submit(server::StartMaintenance{request}).error().code == Errc::invalid);
  CHECK(campaign_of(scene.state) == nullptr);
}

TEST_CASE("one procedure runs at a time, and a trial ends outside of its turn", "[maintenance]") {
  Scene scene;
  REQUIRE(scene.report().ok());
  REQUIRE(scene.submit(server::StartMaintenance{{.files = {kProgram}}}).ok());
  CHECK(scene.submit(server::StartMaintenance{{.reboots = true}}).error().code == Errc::conflict);
  CHECK(order_for(scene.state, scene.status.id()).verb == Verb::prepare);
  scene.status.phase = Phase::on_trial;
  REQUIRE(scene.report().ok());
  CHECK(order_for(scene.state, scene.status.id()).verb == Verb::retreat);
}
