// SPDX-License-Identifier: MPL-2.0
// Volumes that jobs create, their twins and their moves: commands, scheduler and the leader's duty on the
// real state machine.
#include <catch2/catch.hpp>

#include "core/base/limits/instance_volumes.h"
#include "core/features/volumes/copies/adopter.h"
#include "core/features/volumes/copies/adoption.h"
#include "core/features/volumes/copies/failover.h"
#include "core/features/volumes/copies/problems.h"
#include "core/features/volumes/copies/survey.h"
#include "core/features/volumes/copies/volume_copy_api.h"
#include "core/features/volumes/model/split_volumes.h"
#include "core/model/job/properties.h"
#include "core/model/volume/own_volumes.h"
#include "core/sched/scheduler.h"
#include "tests/unit/store/features/volumes/moving_shop.h"

using namespace core;
using namespace core::model;

namespace {

using moving_shop::MovingShop;

// A Compose project whose one instance has the volumes "a[0]" and "b[0]".
struct ComposedShop : MovingShop {
  server::VolumeFailover duty;

  ComposedShop() {
    job.groups = {group("tool")};
    job.meta[kProjectMeta] = "shop";
    for (auto& [name, request] : job.groups[0].volumes) request.per_alloc = true;
  }
  void go_down(const NodeId& id, Index epoch, const std::set<std::string>& unwritten) {
    auto reported = *fed.view().node(id);
    put_unwritten(epoch, unwritten, reported);
    fed.done(NodeRegistered{.node = reported, .evals = {}});
    set_status(id, NodeStatus::down);
  }
  // As a leader that has been in office for that time.
  void lead_for(Duration time) {
    auto s = setting();
    duty.rebuild(fed.view(), Instant{});
    for (const auto& event : duty.advance(s, Instant{} + time)) fed.done(event);
  }
  bool has(const char* name) const { return !volumes_named(fed.view(), "default", name).empty(); }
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
  const auto twin =
      server::prepare(server::ChangeHostVolume{.volume = test::dynamic_host_volume(9, "a")}, setting);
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

TEST_CASE("a plain drain moves the volumes of instances, unless another volume holds them",
          "[volumes][moves]") {
  ComposedShop s;
  const bool held = GENERATE(false, true);
  s.group("tool").volumes["b"].per_alloc = !held;
  s.run();
  REQUIRE(s.ask(server::DrainNode{s.volume("a[0]").node, DrainStrategy{}}) == "");
  CHECK(s.volume("a[0]").move.empty() == held);
}

TEST_CASE("a volume of an instance that cannot move does not prevent a drain", "[volumes][moves]") {
  ComposedShop s;
  s.keep_off("tool", "2");
  s.keep_off("tool", "3");
  s.run();
  auto context = s.setting();
  const auto prepared = server::prepare(server::DrainNode{s.node(1), DrainStrategy{}}, context);
  REQUIRE(prepared.ok());
  CHECK_THAT(std::get<server::Write>(*prepared).answer.warnings.at(0), Catch::Contains("no other node"));
}

TEST_CASE("the leader keeps the volumes of a dead node on any doubt", "[volumes][failover]") {
  ComposedShop s;
  Index epoch;
  auto waited = limits::kUnwrittenGivenUpAfter;
  bool both = true;
  SECTION("one of them is written") { both = false; }
  SECTION("the report is of another epoch") { epoch = Index{7}; }
  SECTION("the node may be rebooting") { waited -= 1s; }
  SECTION("the job is not of Compose") { s.job.meta.clear(); }
  SECTION("no other node fits") {
    s.keep_off("tool", "2");
    s.keep_off("tool", "3");
  }
  s.run();
  const auto a = s.volume("a[0]");
  s.go_down(a.node, epoch, {a.id, both ? s.volume("b[0]").id : a.id});
  s.lead_for(waited);
  CHECK(s.has("a[0]"));
  CHECK(s.has("b[0]"));
}

TEST_CASE("the source of a move may leave the trash early only while the volume's node is up", "[volumes]") {
  ComposedShop s;
  s.run();
  const auto volume = s.volume("a[0]");
  auto home = *s.fed.view().node(volume.node);
  home.host_volumes[volume.name] = {volume.name, volume.host_path, false, volume.id};
  s.fed.done(NodeRegistered{.node = home, .evals = {}});
  const auto source = s.node(volume.node == s.node(1) ? 2 : 1);
  const NodeCopies copies{.trash = {{.id = "0123456789", .volume = volume, .reason = TrashReason::moved}},
                          .digest = "moved"};
  REQUIRE(s.ask(server::ReportCopies{source, s.fed.view().node(source)->secret_id, copies}) == "");
  CHECK(server::orders_for(s.fed.view(), source).redundant.size() == 1);
  s.set_status(volume.node, NodeStatus::down);
  CHECK(server::orders_for(s.fed.view(), source).redundant.empty());
}

TEST_CASE("an instance leaves a dead node with unwritten volumes, and a late write is named",
          "[volumes][failover]") {
  ComposedShop s;
  s.run();
  const auto old = s.volume("a[0]");
  s.go_down(old.node, {}, {old.id, s.volume("b[0]").id});
  s.lead_for(limits::kUnwrittenGivenUpAfter);
  s.schedule();
  s.make_volumes();
  REQUIRE(s.volume("a[0]").node != old.node);
  CHECK(s.places() == std::multiset{s.volume("a[0]").node});

  s.set_status(old.node, NodeStatus::ready);
  const auto report = [&](NodeCopies copies) {
    REQUIRE(s.ask(server::ReportCopies{old.node, s.fed.view().node(old.node)->secret_id, copies}) == "");
    s.lead_for({});
  };
  report({.copies = {{.volume = old}}, .digest = "in place"});
  CHECK(server::orders_for(s.fed.view(), old.node).elsewhere.at(old.id).supersedes("", {}));
  const bool written = GENERATE(false, true);
  TrashEntry entry{.id = "0123456789", .volume = old, .time = {s.fed.feed.time() + 1h}};
  if (!written) entry.expires = entry.time;
  report({.trash = {entry}, .digest = "in the trash"});
  const auto problems = server::copy_problems(s.fed.view());
  REQUIRE(problems.size() == (written ? 1 : 0));
  if (written) {
    CHECK_THAT(problems[0].problem.remedy, Catch::Contains("nomad volume undelete -replace 01234567"));
    REQUIRE(s.ask(server::UndeleteVolume{"default", entry.id, true}) == "");
    CHECK(s.volume("a[0]").node == old.node);
    report({.digest = "brought back"});
  }
  CHECK(s.fed.view().get<GivenUpVolume>(old.id) == nullptr);
}

TEST_CASE("an undelete also stops the allocation of a plan that was in flight", "[volumes]") {
  ComposedShop s;
  s.run();
  const auto volume = s.volume("a[0]");
  const TrashEntry entry{.id = "0123456789", .volume = volume, .time = {s.fed.feed.time()}};
  REQUIRE(s.ask(server::ReportCopies{volume.node,
                                     s.fed.view().node(volume.node)->secret_id,
                                     {.trash = {entry}, .digest = "in the trash"}}) == "");
  auto setting = s.setting();
  auto blind =
      server::adoption({.volume = &volume}, volume.node, volume, {volume.generation.id, entry.id}, setting)
          .value();
  const auto user = std::exchange(blind.stop, {}).at(0);
  blind.evals.clear();
  s.fed.done(blind);

  server::Adopter adopter;
  const auto lead = [&] {
    auto now = s.setting();
    adopter.rebuild(s.fed.view(), Instant{});
    const auto events = adopter.advance(now, Instant{});
    for (const auto& event : events) s.fed.done(event);
    return events.size();
  };
  CHECK(lead() == 1);
  CHECK(s.fed.view().alloc(user)->desired_transition.migrate == true);
  CHECK(lead() == 0);
  CHECK(adopter.next_deadline());
}

TEST_CASE("a group whose volumes are apart is told the move that brings them together", "[volumes][moves]") {
  MovingShop s;
  const auto tool = s.group("tool");
  s.job.groups = {s.group("db"), s.group("cache")};
  s.keep_off("db", "3");
  s.keep_off("cache", "1");
  s.keep_off("cache", "2");
  s.run();
  const auto a = s.volume("a"), b = s.volume("b");
  CHECK_THAT(health::split_text(s.fed.view(), s.job, tool, a, *s.fed.view().node(a.node)),
             Catch::Contains("has b beside a: nomad volume move " + b.id.substr(0, 8)));
  CHECK(health::split_text(s.fed.view(), s.job, tool, a, *s.fed.view().node(b.node)).empty());
  CHECK_THAT(health::split_volumes_remedy(s.fed.view(), s.job, {&s.group("db"), &tool}),
             Catch::StartsWith("group tool"));
  s.set_status(b.node, NodeStatus::down);
  CHECK(health::split_volumes_remedy(s.fed.view(), s.job, {&tool}).empty());
}

TEST_CASE("the source of a forgotten move stays the volume only if no task has had the target",
          "[volumes][moves]") {
  ComposedShop s;
  s.keep_off("tool", "2");
  s.keep_off("tool", "3");
  s.run();
  auto volume = s.volume("a[0]");
  const auto report = [&](std::uint64_t n, VolumeMark mark) {
    mark.volume = volume;
    mark.volume.node = MovingShop::node(n);
    REQUIRE(s.ask(server::ReportCopies{mark.volume.node,
                                       s.fed.view().node(mark.volume.node)->secret_id,
                                       {.copies = {mark}, .digest = "one"}})
                .empty());
  };
  report(1, {.state = MarkState::leaving,
             .epoch = Index{7},
             .procedure = s.move_id,
             .target = MovingShop::node(2),
             .fault = "moved"});
  const bool used = GENERATE(false, true);
  volume.generation = volume.generation.successor(s.move_id, Index{7});
  report(2, {.state = used ? MarkState::gone : MarkState::abandoned});
  volume.generation = volume.generation.successor(test::uuid(0xc001), Index{7});
  report(3, {.state = MarkState::partial});
  CHECK(server::survey_copies(s.fed.view())
            .at(dynamic_host_volume_key(volume.ns, volume.id))
            .heir.has_value() == !used);
}

TEST_CASE("a volume that the servers do not know comes back from the trash of its move's target",
          "[volumes][moves]") {
  ComposedShop s;
  s.run();
  auto volume = s.volume("a[0]");
  volume.id = test::uuid(0xf001);
  volume.name = "forgotten";
  const auto report = [&](std::uint64_t n, VolumeMark mark) {
    volume.node = MovingShop::node(n);
    mark.volume = volume;
    const TrashEntry entry{.id = test::uuid(n), .volume = volume};
    REQUIRE(s.ask(server::ReportCopies{volume.node,
                                       s.fed.view().node(volume.node)->secret_id,
                                       {.copies = {mark}, .trash = {entry}, .digest = "one"}})
                .empty());
  };
  const bool switched = GENERATE(false, true);
  report(1, {.state = MarkState::gone, .target = switched ? MovingShop::node(2) : NodeId{}});
  volume.generation = volume.generation.successor(s.move_id, {});
  report(2, {.state = MarkState::abandoned});
  CHECK(server::survey_copies(s.fed.view()).at(dynamic_host_volume_key(volume.ns, volume.id)).heir_entry ==
        (switched ? test::uuid(2) : ""));
}
