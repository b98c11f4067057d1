// SPDX-License-Identifier: MPL-2.0
// Volumes that jobs create, their twins and their moves: commands, scheduler and the leader's duty on the
// real state machine.
#include <catch2/catch.hpp>

#include "core/model/settings/cluster_level.h"
#include "core/model/volume/own_volumes.h"
#include "core/sched/scheduler.h"
#include "tests/support/host_volume_scene.h"
#include "tests/support/printers.h"
#include "tests/support/procedures.h"
#include "tests/unit/store/state/feed.h"

using namespace core;
using namespace core::model;

namespace {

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
    fed.done(RecordsChanged{.only_if = {}, .records = {level_record(kLevel4)}, .removed = {}});
    for (std::uint64_t n = 1; n <= 3; ++n)
      fed.done(NodeRegistered{.node = test::NodeBuilder(n)
                                          .attribute("plugins.host_volume.mkdir.version", "1")
                                          .attribute(kLevelAttribute, to_string(kLevel4))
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
  MadeVolume volume(const char* name) const { return volumes_named(fed.view(), "default", name).at(0); }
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

std::multiset<NodeId> all_on(const NodeId& node) { return {node, node, node}; }

}  // namespace

TEST_CASE("a job creates its volumes once, on a node that suits all groups that share them",
          "[volumes][moves]") {
  MovingShop s;
  s.keep_off("cache", "1");
  s.keep_off("tool", "3");
  s.run();
  CHECK(s.places() == all_on(s.node(2)));
  CHECK(s.volume("b").created_by == s.job.id);
  s.job.groups[0].constraints = {};
  s.keep_off("db", "2");
  s.run();
  CHECK(volumes_named(s.fed.view(), "default", "a").size() == 1);
}

TEST_CASE("volumes that are used together move together, and only after the verified last pass",
          "[volumes][moves]") {
  MovingShop s;
  s.run();
  const auto source = s.volume("a").node;
  REQUIRE(s.start() == "");
  const auto target = s.move().target;
  CHECK(s.move().volumes.size() == 2);
  CHECK_THAT(s.report(source), Catch::Contains("no work"));
  s.reach_last_pass();
  CHECK(s.volume("b").node == source);

  SECTION("it is verified") {
    REQUIRE(s.report(target) == "");
    CHECK(s.volume("b").node == target);
    CHECK(s.fed.view().node(source)->host_volumes.empty());
    s.schedule();
    CHECK(s.places() == all_on(target));
    s.lead();
    CHECK(s.move().stage == MoveStage::starting);
    s.report_allocs();
    s.lead();
    REQUIRE(s.report(source) == "");
    CHECK(s.move().stage == MoveStage::done);
  }
  SECTION("it fails") {
    REQUIRE(s.report(target, "the disk is full") == "");
    s.schedule();
    CHECK(s.places() == all_on(source));
    REQUIRE(s.report(target) == "");
    CHECK(s.move().stage == MoveStage::undone);
    CHECK(s.move().reason == "the disk is full");
  }
  SECTION("the target goes down") {
    s.fed.done(NodeStatusChanged{
        .nodes = {{.node = target, .status = NodeStatus::down, .description = "", .event = ""}},
        .evals = {}});
    s.lead();
    s.schedule();
    CHECK(s.places() == all_on(source));
  }
}

TEST_CASE("no move starts to a node on which the job cannot run, or for a pinned volume",
          "[volumes][moves]") {
  MovingShop s;
  s.keep_off("cache", "3");
  const bool pinned = GENERATE(false, true);
  s.group("cache").volumes["b"].create->pinned = s.group("tool").volumes["b"].create->pinned = pinned;
  s.run();
  CHECK_THAT(s.start(s.node(3)), Catch::Contains(pinned ? "uses paths of the host" : "group \"cache\""));
  CHECK(s.volume("a").move.empty());
}

TEST_CASE("a job keeps off an empty twin, also after its purge, unless it allows that", "[volumes][moves]") {
  MovingShop s;
  std::erase_if(s.job.groups, [](const TaskGroup& group) { return group.name != "db"; });
  s.run();
  const auto home = s.volume("a").node;
  auto setting = s.setting();
  const auto twin = server::prepare(server::ChangeHostVolume{.volume = test::made_volume(9, "a")}, setting);
  REQUIRE(twin.ok());
  CHECK(std::get<server::Write>(*twin).answer.warnings.size() == 1);
  s.fed.done(std::get<server::Write>(*twin).event);
  s.make_volumes();

  REQUIRE(s.ask(server::DrainNode{home, DrainStrategy{}}) == "");
  server::DeregisterJob purge;
  purge.job = key(s.job);
  purge.purge = true;
  REQUIRE(s.ask(purge) == "");
  s.group("db").tasks[0].env["NEW"] = "1";
  s.run();
  CHECK(s.places().size() == s.places().count(home));
  s.group("db").volumes["a"].allow_empty = true;
  s.run();
  CHECK(s.places().size() == s.places().count(home) + 1);
}
