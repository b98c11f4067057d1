// SPDX-License-Identifier: MPL-2.0
// The servers' part of standbys and failovers, on the real state machine.
#include <catch2/catch.hpp>

#include "core/features/machines/removal/stranded.h"
#include "core/features/volumes/copies/volume_copy_api.h"
#include "core/features/volumes/host_volumes/description.h"
#include "core/features/volumes/model/copies.h"
#include "core/features/volumes/model/copy_list.h"
#include "core/features/volumes/model/drained_volumes.h"
#include "core/features/volumes/model/lost_volumes.h"
#include "core/features/volumes/model/standby_blocks.h"
#include "core/features/volumes/standby/failover.h"
#include "core/features/volumes/standby/leases.h"
#include "core/features/volumes/standby/planner.h"
#include "core/features/volumes/standby/problems.h"
#include "core/model/node/advertised.h"
#include "core/server/queries/simulation.h"
#include "tests/unit/store/features/volumes/moving_shop.h"

using namespace core;
using namespace core::model;

namespace {

// Only the volume "a" has the block.
struct StandbyShop : moving_shop::MovingShop {
  explicit StandbyShop(const std::optional<StandbyPolicy>& policy = StandbyPolicy{.failover = true}) {
    for (std::uint64_t n = 1; n <= 3; ++n) set_support(node(n), "true");
    set_block(policy);
    run();
    plan();
  }
  void set_support(const NodeId& id, const char* support) {
    auto changed = *fed.view().node(id);
    changed.attributes = test::NodeBuilder(1)
                             .attribute("plugins.host_volume.mkdir.version", "1")
                             .attribute(kLevelAttribute, to_string(kLevel6))
                             .attribute(kStandbyAttribute, support)
                             .build()
                             .attributes;
    fed.done(NodeRegistered{.node = changed, .evals = {}});
  }
  void set_block(const std::optional<StandbyPolicy>& policy) {
    for (const auto* name : {"db", "tool"}) group(name).volumes.at("a").create->standby = policy;
  }
  VolumeStandby standby() const {
    const auto* found = standby_of(fed.view(), volume("a"));
    REQUIRE(found != nullptr);
    return *found;
  }
  // These two: as a new leader, at once and again after `time`.
  void plan(Duration time = {}) {
    server::StandbyPlanner planner;
    planner.rebuild(fed.view(), {});
    for (const auto now : {Instant(), Instant(time)}) {
      auto s = setting();
      test::apply_proposals(planner.advance(s, now), planner.agenda, now,
                            [&](const auto& one) { fed.done(one); });
    }
  }
  void lead_for(Duration time) {
    server::ProcedureRunner runner;
    runner.rebuild(fed.view(), {});
    for (const auto now : {Instant(), Instant(time)}) {
      auto s = setting();
      test::apply_proposals(runner.advance({}, s, now).proposals, runner.agenda, now,
                            [&](const auto& one) { fed.done(one); });
    }
  }
  std::string report_copy(Duration age, const NodeId& by = {}, const char* stopped_agent = "") {
    const auto now = standby();
    StandbyReport news{now.id, now.pairing, {.copied = now.members, .current = age < 30s}, age};
    news.stopped_agent = stopped_agent;
    if (now.is_in(FailoverStage::promoting)) {
      news.failover = now.failover->id;
      for (const auto& member : now.members) news.entries[member.id] = "entry-of-" + member.name;
    }
    const auto sender = fed.view().node(by.empty() ? now.node : by);
    return ask(server::ReportStandby{sender->id, sender->secret_id, news});
  }
  void report_agent(const char* agent, bool resumed = false, const NodeId& by = {}) {
    const auto sender = fed.view().node(by.empty() ? standby().primary : by);
    const StandbyReport news{.pairing = standby().pairing, .stopped_agent = agent, .resumed = resumed};
    REQUIRE(ask(server::ReportStandby{sender->id, sender->secret_id, news}) == "");
  }
  void lose_primary(Duration age_of_copy = 1s) {
    REQUIRE(report_copy(age_of_copy) == "");
    set_status(standby().primary, NodeStatus::down);
    plan();
  }
  std::string fail_over() { return ask(server::FailOverVolume{"default", volume("a").id, move_id}); }
  std::string problems() const {
    std::string out;
    for (const auto& one : server::standby_problems(fed.view(), fed.feed.time()))
      out += std::string(to_word(one.problem.cause)) + ": " + one.problem.detail + "\n";
    return out;
  }
};

}  // namespace

TEST_CASE("volumes that are used together fail over together, after the servers' lease",
          "[volumes][standby]") {
  StandbyShop s;
  const auto before = s.standby();
  CHECK(before.label() == R"(volumes "a", "b")");
  CHECK_THAT(s.problems(), Catch::StartsWith("standby_missing"));
  CHECK_THAT(s.fail_over(), Catch::Contains("has no copy yet"));
  CHECK(s.report_copy(1s, before.primary) == "this node is not the standby");
  s.lose_primary();
  for (int leaders = 0; leaders < 2; ++leaders) s.lead_for(17s);
  CHECK(s.standby().is_in(FailoverStage::fencing));
  s.lead_for(18s);
  CHECK(s.volume("a").node == before.primary);
  REQUIRE(s.report_copy(40s) == "");
  for (int steps = 0; steps < 3; ++steps) s.lead();
  REQUIRE(s.standby().is_in(FailoverStage::done));
  for (const auto* name : {"a", "b"}) {
    CHECK(s.volume(name).node == before.node);
    CHECK(s.volume(name).generation.id == s.standby().failover->id);
  }
  CHECK_THAT(s.problems(), Catch::Contains("failed_over") && Catch::Contains("if there were any"));
  s.plan();
  CHECK(std::set{NodeId(), before.primary, before.node}.count(s.standby().node) == 0);
}

TEST_CASE("only an operator fails over without the block's consent, or to an old copy",
          "[volumes][standby]") {
  const bool consent = GENERATE(false, true);
  StandbyShop s(StandbyPolicy{.failover = consent});
  s.lose_primary(consent ? 301s : 1s);
  CHECK_FALSE(s.standby().is_fenced());
  CHECK_THAT(s.problems(), Catch::Contains(consent ? "older than max_age" : "lacks failover = true"));
  CHECK(s.fail_over() == "");
  CHECK(s.standby().is_fenced());
}

TEST_CASE("only an operator fails over after the orderly stop of an agent", "[volumes][standby]") {
  StandbyShop s;
  SECTION("that the agent has reported") { s.report_agent("first"); }
  SECTION("that the standby has reported") { s.report_copy(1s, {}, "first"); }
  SECTION("also if an earlier stop is cleared late") {
    s.report_agent("second");
    s.report_agent("first", true);
  }
  s.lose_primary();
  CHECK_FALSE(s.standby().is_fenced());
  CHECK_THAT(s.problems(), Catch::Contains("was stopped, and any writes since"));
  CHECK(s.fail_over() == "");
  s.lead_for(18s);
  s.report_copy(40s, {}, "first");
  CHECK(s.standby().is_in(FailoverStage::switching));
}

TEST_CASE("a standby that was stopped takes over by itself only after it has been current again",
          "[volumes][standby]") {
  StandbyShop s;
  s.report_copy(40s, {}, kAgentOfStandby);
  const bool current = GENERATE(false, true);
  s.lose_primary(current ? 1s : 41s);
  CHECK(s.standby().is_fenced() == current);
}

TEST_CASE("a crash fails over unless a stop of the primary's agent is stored", "[volumes][standby]") {
  StandbyShop s;
  s.report_agent("first");
  s.report_agent("first", true);
  s.report_agent("of another node", false, s.standby().node);
  s.lose_primary();
  CHECK(s.standby().is_fenced());
}

TEST_CASE("the servers do not fail over to a standby that does not fit", "[volumes][standby]") {
  StandbyShop s;
  s.report_copy(1s);
  s.set_support(s.standby().node, "it has no loop devices");
  s.plan();
  s.lose_primary();
  CHECK_THAT(s.problems(), Catch::Contains("could not run on the standby"));
  s.set_support(s.standby().node, "true");
  s.plan();
  CHECK(s.standby().is_fenced());
}

TEST_CASE("an automatic failover is called off until it has switched", "[volumes][standby]") {
  StandbyShop s;
  const auto primary = s.standby().primary;
  s.lose_primary();
  s.lead_for(18s);
  REQUIRE(s.standby().is_in(FailoverStage::promoting));
  SECTION("when the node is back") {
    s.set_status(primary, NodeStatus::ready);
    s.report_copy(40s);
  }
  SECTION("when the copy turns out to be too old") { s.report_copy(1h); }
  SECTION("when the standby has seen the agent stop") { s.report_copy(40s, {}, "agent"); }
  SECTION("by an operator") {
    CHECK(s.ask(server::FailOverVolume{"default", s.volume("a").id, s.standby().failover->id, true}) == "");
  }
  s.plan();
  CHECK(s.standby().is_in(FailoverStage::failed));
  CHECK(s.volume("a").node == primary);
}

TEST_CASE("a standby that is down is replaced, unless it may have the last copy", "[volumes][standby]") {
  StandbyShop s;
  s.report_copy(1s);
  CHECK(s.problems() == "");
  const auto before = s.standby();
  s.set_status(before.node, NodeStatus::down);
  s.plan(119s);
  CHECK(s.standby().pairing == before.pairing);
  CHECK_THAT(s.problems(), Catch::Contains("which is down"));
  const bool both_down = GENERATE(false, true);
  if (both_down) s.set_status(before.primary, NodeStatus::down);
  s.plan(120s);
  CHECK((s.standby().node == before.node) == both_down);
}

TEST_CASE("the advice for a volume on a node that takes no work names the volume", "[volumes][standby]") {
  StandbyShop s(StandbyPolicy{});
  const auto remedy = [&] { return health::drained_volumes_remedy(s.fed.view(), s.job, {&s.group("db")}); };
  CHECK(remedy().empty());
  s.fed.done(NodeEligibilityChanged{s.standby().primary, Eligibility::ineligible, {}});
  CHECK_THAT(remedy(), Catch::Contains("nomad volume move") && Catch::Contains("node eligibility -enable"));
}

TEST_CASE("a standby that is down is still named as the copy of a lost volume", "[volumes][standby]") {
  StandbyShop s(StandbyPolicy{});
  s.lose_primary(GENERATE(1s, 60s));
  const auto standby = s.standby();
  const auto holder = s.fed.view().node(standby.node)->name;
  s.set_status(standby.node, NodeStatus::down);
  const auto remedy = [&] { return health::lost_volumes_remedy(s.fed.view(), s.job, {&s.group("db")}); };
  const auto check_names_standby = [&](const std::string& text) {
    CHECK_THAT(text, Catch::Contains("its standby on " + holder) &&
                         Catch::Contains("bring " + holder + " back") &&
                         Catch::Contains("nomad volume failover"));
    CHECK_THAT(text, !Catch::Contains("delete") && !Catch::Contains("only copy"));
  };
  check_names_standby(remedy());
  check_names_standby(
      server::check_nothing_lost(server::stranded_by(s.fed.view(), standby.primary)).error().detail);
  CHECK_THAT(server::standby_problems(s.fed.view(), s.fed.feed.time()).at(0).problem.remedy,
             Catch::Contains("bring back " + holder));

  const auto backup_after = [&](Duration time) {
    VolumeBackups all{.ns = "default", .volume = s.volume("a").id};
    all.backups = {
        {.id = "0123456789", .time = {s.fed.feed.time() + time}, .bytes = 1, .volume = all.volume}};
    s.fed.done(RecordsChanged{.only_if = {}, .records = {to_record(all)}, .removed = {}});
  };
  backup_after(-1h);
  check_names_standby(remedy());
  CHECK_THAT(remedy(), Catch::Contains("is lost too, there is backup 01234567"));
  backup_after(1h);
  CHECK_THAT(remedy(), Catch::Contains("newest copy is backup 01234567"));
}

TEST_CASE("the loss of a standby loses data only if the volume's node is down", "[volumes][standby]") {
  StandbyShop s(StandbyPolicy{});
  const auto lost = [&] {
    return server::simulate(s.fed.view(), {.remove = {s.standby().node.text}})->losses.value().volumes;
  };
  s.report_copy(1s);
  CHECK(lost().empty());
  s.lose_primary();
  REQUIRE(lost().size() == 2);
  CHECK(lost().at(0).text({}) == "volume a loses all data: it has no copy");
}

TEST_CASE("a volume that no job waits for does not fail over by itself", "[volumes][standby]") {
  StandbyShop s;
  s.job.stop = true;
  s.fed.done(JobRegistered{.job = s.job});
  s.lose_primary();
  CHECK_FALSE(s.standby().failover);
  CHECK_THAT(s.problems(), Catch::Contains("no job waits for it"));
}

TEST_CASE("a standby's copy stays usable while another member is first copied", "[volumes][standby]") {
  StandbyShop s;
  const auto whole = s.standby();
  const auto holder = s.fed.view().node(whole.node);
  REQUIRE(s.ask(server::ReportStandby{
              holder->id, holder->secret_id, {whole.id, whole.pairing, {.copied = {whole.members.at(0)}}}}) ==
          "");
  s.set_status(whole.primary, NodeStatus::down);
  CHECK(spare_copies_of(s.fed.view(), s.volume("a")).at(0).kind == CopyKind::standby);
  CHECK(spare_copies_of(s.fed.view(), s.volume("b")).empty());
  REQUIRE(s.fail_over() == "");
  CHECK(s.standby().label() == R"(volume "a")");
}

TEST_CASE("the lease is waived only where the servers have no majority without the primary",
          "[volumes][standby]") {
  StandbyShop s;
  const auto first = s.standby();
  for (const auto& id : {first.primary, first.node}) {
    auto changed = *s.fed.view().node(id);
    auto attributes = changed.attributes.to_map();
    attributes[std::string(kServerAttribute)] = "server of " + id.text;
    changed.attributes = StringMap(attributes);
    s.fed.done(NodeRegistered{.node = changed, .evals = {}});
  }
  auto standby = first;
  const auto settle = [&](const std::vector<NodeId>& voters) {
    raft::Configuration servers;
    for (const auto& id : voters) servers.put({.id = ServerId{"server of " + id.text}, .voter = true});
    auto setting = s.setting();
    setting.servers = &servers;
    server::settle_lease(standby, setting);
    return std::pair(standby.waived, standby.depends_on_standby);
  };
  const NodeId third{"third"};
  CHECK(settle({third}) == std::pair(false, false));
  CHECK(settle({first.node}) == std::pair(false, true));
  CHECK(settle({first.primary}) == std::pair(true, false));
  CHECK(settle({first.primary, first.node}) == std::pair(true, false));
  CHECK(settle({first.primary, first.node, third}) == std::pair(false, false));

  const auto in_the_api = [&] {
    json::Writer w;
    {
      JsonMembers members(w);
      server::describe_volume(members, s.volume("a"), s.fed.view());
    }
    return w.take();
  };
  CHECK_THAT(in_the_api(), !Catch::Contains("NoLease"));
  s.fed.done(server::storing_standby(standby, s.fed.view()));
  CHECK_THAT(in_the_api(), Catch::Contains(R"("NoLease":true)"));
  s.lose_primary();
  CHECK_FALSE(s.standby().failover);
  CHECK_THAT(s.fail_over(), Catch::Contains("have no lease, so they may still run"));
}

TEST_CASE("the advice names the directory on a machine that has joined again, unless the standby is newer",
          "[volumes][standby]") {
  StandbyShop s(StandbyPolicy{});
  const auto volume = s.volume("a");
  s.lose_primary(10min);
  NodeId rejoined;
  for (std::uint64_t n = 1; n <= 3; ++n)
    if (s.node(n) != volume.node && s.node(n) != s.standby().node) rejoined = s.node(n);
  const auto age = GENERATE(as<Duration>(), 1min, 1h);
  s.fed.done(RecordsChanged{
      .only_if = {},
      .records = {to_record(NodeCopies{.node = rejoined, .copies = {{.volume = volume}}}),
                  to_record(NodeInventory{
                      rejoined, {{volume.id, volume.ns, volume.name, 1, {s.fed.feed.time() + -age}}}})},
      .removed = {}});
  const bool is_newest = age < 10min;
  CHECK_THAT(health::newest_copy(s.fed.view(), volume).value().command,
             Catch::Contains(is_newest ? "volume adopt" : "volume failover"));
  CHECK(last_copies_on(s.fed.view(), rejoined).size() == (is_newest ? 1 : 0));
}

TEST_CASE("a standby block that would have no effect is refused", "[volumes][standby]") {
  StandbyShop s(std::nullopt);
  s.set_block(StandbyPolicy{});
  const auto refusal = [&] {
    const auto status = check_standby_blocks(s.job, s.fed.view());
    return status.ok() ? "" : status.error().detail;
  };
  CHECK(refusal() == "");
  s.set_support(s.volume("a").node, "its kernel has no Btrfs");
  CHECK_THAT(refusal(), Catch::Contains("its kernel has no Btrfs"));
  s.job.id = JobId{"other"};
  CHECK_THAT(refusal(), Catch::Contains(R"(put the block into job "shop")"));
  s.group("db").volumes.at("a").create->standby->failover = true;
  CHECK_THAT(refusal(), Catch::Contains("different standby blocks"));
  auto volume = s.volume("a");
  volume.standby = {.every = 5min, .failover = true};
  CHECK_THAT(validate_standby(volume).error().detail, Catch::Contains("no copy is new enough"));
}

TEST_CASE("a standby that is older than max_age says that failover is off", "[volumes][standby]") {
  StandbyShop s;
  REQUIRE(s.report_copy(1min) == "");
  CHECK_THAT(s.problems(), Catch::Contains("failover ends when the copy is older than max_age"));
  const auto later = server::standby_problems(s.fed.view(), s.fed.feed.time() + 5min).at(0).problem;
  CHECK_THAT(later.summary, Catch::Contains("failover is off"));
}
