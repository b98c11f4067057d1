// SPDX-License-Identifier: MPL-2.0
// A job with volumes of its own, on the real state machine.
#pragma once

#include <catch2/catch.hpp>

#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/features/volumes/moves/volume_move_api.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/volume/own_volumes.h"
#include "core/sched/scheduler.h"
#include "tests/support/host_volume_scene.h"
#include "tests/support/printers.h"
#include "tests/support/procedures.h"
#include "tests/unit/store/state/feed.h"

namespace moving_shop {

using namespace core;
using namespace core::model;

// Three nodes, and the job "shop": "db" has the volume "a", "cache" has "b", and "tool" has both.
struct MovingShop {
  test::Fed fed;
  Rng rng{1};
  UuidSeries ids{0};
  Job job = test::JobBuilder("shop")
                .group("db", 1)
                .task("t")
                .group("cache", 1)
                .task("t")
                .group("tool", 1)
                .task("t")
                .build();
  const std::string move_id = test::uuid(0xc000);

  MovingShop() {
    fed.done(RecordsChanged{.only_if = {}, .records = {level_record(kLevel6)}, .removed = {}});
    for (std::uint64_t n = 1; n <= 3; ++n)
      fed.done(NodeRegistered{.node = test::NodeBuilder(n)
                                          .attribute("plugins.host_volume.mkdir.version", "1")
                                          .attribute(kLevelAttribute, to_string(kLevel6))
                                          .attribute("number", std::to_string(n))
                                          .build(),
                              .evals = {}});
    for (const auto& [group, name] : {std::pair{"db", "a"}, {"cache", "b"}, {"tool", "a"}, {"tool", "b"}}) {
      auto& request = this->group(group).volumes[name] = test::host_volume_command(name);
      request.create.emplace();
    }
  }
  TaskGroup& group(const std::string& name) { return *std::ranges::find(job.groups, name, &TaskGroup::name); }
  void keep_off(const std::string& name, const std::string& number) {
    auto& rule = group(name).constraints.emplace_back();
    rule.ltarget = "${attr.number}";
    rule.operand = "!=";
    rule.rtarget = number;
  }
  static NodeId node(std::uint64_t n) { return NodeId{test::uuid(n)}; }
  server::Setting setting() {
    return {.view = fed.view(), .rng = rng, .eval_ids = ids, .now = fed.feed.time(), .region = "global"};
  }
  // The error; empty if there is none.
  template <class Command>
  std::string ask(Command command) {
    auto s = setting();
    const auto prepared = server::prepare(std::move(command), s);
    if (!prepared.ok()) return prepared.error().detail;
    if (const auto* write = std::get_if<server::Write>(&*prepared)) fed.done(write->event);
    return "";
  }
  void schedule() {
    auto s = setting();
    const auto eval = server::make_eval(*fed.view().job(key(job)), trigger::kJobRegister, s);
    PlansApplied event;
    event.plans = {sched::schedule(eval, fed.view(), rng, s.now, {}).plan};
    fed.done(event);
  }
  void make_volumes() {
    for (std::uint64_t n = 1; n <= 3; ++n)
      for (const auto& [volume, change] : server::orders_for(fed.view(), node(n)).volumes)
        REQUIRE(ask(server::ReportHostVolume{node(n), fed.view().node(node(n))->secret_id, volume.ns,
                                             volume.id, change, "", "/volumes/" + volume.id}) == "");
  }
  void run() {
    fed.done(JobRegistered{.job = job, .evals = {}, .job_modify_index = {}});
    schedule();
    make_volumes();
  }
  std::multiset<NodeId> places() const {
    std::multiset<NodeId> out;
    for (const auto& alloc : fed.view().allocs_of(key(job)))
      if (!alloc->terminal()) out.insert(alloc->node_id);
    return out;
  }
  void report_allocs() {
    AllocsUpdatedByClient event;
    for (const auto& alloc : fed.view().allocs_of(key(job))) {
      auto& update = event.allocs.emplace_back();
      update.id = alloc->id;
      update.client_status = alloc->server_terminal() ? ClientStatus::complete : ClientStatus::running;
    }
    fed.done(event);
  }
  void set_status(const NodeId& id, NodeStatus status) {
    fed.done(NodeStatusChanged{{{id, status, "", ""}}, {}});
  }
  DynamicHostVolume volume(const char* name) const {
    return volumes_named(fed.view(), "default", name).at(0);
  }
  VolumeMove move() const { return find_volume_move(fed.view(), "default", move_id).value(); }
  std::string start(const NodeId& target = {}) {
    return ask(server::MoveVolume{"default", volume("a").id, move_id, target});
  }
  std::string report(const NodeId& by, const std::string& error = "") {
    MoveResult result{"default", move_id, move().stage, error};
    for (const auto& one : move().volumes) result.volumes.push_back({one.id, "/new/" + one.id});
    return ask(server::ReportVolumeMove{by, fed.view().node(by)->secret_id, result});
  }
  // As a leader that has just been elected.
  void lead() {
    for (const auto& step : test::first_steps(setting())) fed.done(step);
  }
  void reach_last_pass() {
    REQUIRE(report(move().target) == "");
    schedule();
    lead();
    CHECK(move().stage == MoveStage::stopping);
    CHECK(places().empty());
    report_allocs();
    lead();
    REQUIRE(move().stage == MoveStage::finishing);
  }
};

}  // namespace moving_shop
