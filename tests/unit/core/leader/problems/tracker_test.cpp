// SPDX-License-Identifier: MPL-2.0
#include "core/leader/problems/tracker.h"

#include <catch2/catch.hpp>

#include "core/model/settings/cluster_level.h"
#include "core/server/cluster/problems.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using ProblemIds = std::vector<std::string>;

namespace {

struct Listed {
  explicit Listed(FeatureLevel level = kLevel4) {
    apply(RecordChanged{server::stored_record(level_record(level))});
    tracker.rebuild(state, now, wall());
  }
  WallTime wall() const { return WallTime{1'700'000'000'000'000'000} + now.time_since_epoch(); }
  void apply(Fact fact) {
    const Change change{Index{++index}, std::move(fact)};
    state.apply({change});
    tracker.on_change(change, now, wall());
  }
  void put(const test::NodeBuilder& node) { apply(NodeChanged{node.share()}); }
  // Returns the number of entries that it proposed.
  int run(Duration time, bool lose_them = false) {
    int entries = 0;
    for (const auto end = now + time; now < end; now += 250ms) {
      const auto out = tracker.advance(state, now, wall());
      if (!lose_them) tracker.agenda.close_batch()(false, now);
      entries += !out.records.empty() || !out.removed.empty() ? 1 : 0;
      if (lose_them) continue;
      for (const auto& record : out.records) apply(RecordChanged{server::stored_record(record)});
      for (const auto& gone : out.removed) apply(RecordRemoved{state.record(gone)});
    }
    return entries;
  }
  ProblemIds stored() const {
    ProblemIds out;
    state.each_record(RecordKind::problem, [&](const RecordPtr& record) { out.push_back(record->name); });
    return out;
  }
  ProblemIds look(const server::ServerFacts& facts) {
    tracker.report(leader::ProblemTracker::Part::servers,
                   server::server_problems(state, facts, tracker.current(), wall()), 1s, now, wall());
    run(1s);
    return stored();
  }

  test::MemoryState state;
  leader::ProblemTracker tracker;
  Instant now{1h};
  std::uint64_t index = 1;
};

test::NodeBuilder node_c1(NodeStatus status, std::uint64_t n = 1) {
  return test::NodeBuilder(n).status(status).with([](Node& node) { node.name = "c1"; });
}

server::ServerFacts three_servers() {
  server::ServerFacts facts;
  facts.region = "global";
  for (const std::string name : {"s1", "s2", "s3"})
    facts.servers.push_back({.id = {name}, .name = name + ".global"});
  return facts;
}

}  // namespace

TEST_CASE("a node that is down is written once, outlasts a new leader, and ends with its successor",
          "[problems]") {
  Listed w;
  w.put(node_c1(NodeStatus::down));
  CHECK(w.run(2s, true) == 1);
  CHECK(w.run(1min) == 1);
  CHECK(w.stored() == ProblemIds{"node/c1/node_down"});
  w.tracker.rebuild(w.state, w.now, w.wall());
  CHECK(w.run(1min) == 0);
  w.put(node_c1(NodeStatus::ready, 2));
  w.run(1s);
  CHECK(w.stored().empty());
}

TEST_CASE("a node flaps after its third absence, until it has been steady", "[problems]") {
  Listed w;
  w.put(node_c1(NodeStatus::ready));
  for (int i = 1; i <= 3; ++i) {
    w.put(node_c1(NodeStatus::down));
    w.put(node_c1(NodeStatus::ready));
    w.run(1min);
    CHECK(w.stored() == (i < 3 ? ProblemIds{} : ProblemIds{"node/c1/node_flapping"}));
  }
  w.run(30min);
  CHECK(w.stored().empty());
}

TEST_CASE("a driver is a problem if it has stopped working, not if it never did", "[problems]") {
  Listed w;
  w.put(node_c1(NodeStatus::ready).driver("docker", false));
  CHECK(w.run(1min) == 0);
  w.put(node_c1(NodeStatus::ready).driver("docker"));
  w.put(node_c1(NodeStatus::ready).driver("docker", false));
  CHECK(w.run(5s) == 0);
  w.run(10s);
  CHECK(w.stored() == ProblemIds{"node/c1/driver_unhealthy"});
}

TEST_CASE("a dead server is missed after autopilot has dropped it, until it is back or removed",
          "[problems]") {
  Listed w;
  auto facts = three_servers();
  CHECK(w.look(facts).empty());
  facts.servers[2].silent = 6s;
  const ProblemIds down{"server/s3.global/server_down"};
  CHECK(w.look(facts) == down);
  CHECK(w.tracker.current().at(down[0]).severity == health::Severity::critical);
  facts.servers.pop_back();
  w.tracker.rebuild(w.state, w.now, w.wall());
  CHECK(w.look(facts) == down);
  SECTION("it is back, with an empty disk") {
    facts.servers.push_back({.id = {"new"}, .name = "s3.global"});
    CHECK(w.look(facts).empty());
  }
  SECTION("it is removed, which leaves two") {
    facts.dismissed = {ServerId{"s3"}};
    CHECK(w.look(facts).empty());
    w.run(1min);
    CHECK(w.look(facts) == ProblemIds{"server/servers/no_failure_tolerance"});
  }
}

TEST_CASE("a backup counts only as long as its disk does", "[problems]") {
  Listed w;
  auto facts = three_servers();
  facts.backup.every = 1h;
  facts.backup.saved = {w.wall()};
  facts.backup.where = "/backups/one.snap";
  facts.backup.server = "s2";
  CHECK(w.look(facts).empty());
  facts.backup.beside_state = true;
  CHECK(w.look(facts) == ProblemIds{"backup/backup/backup_on_one_disk"});
  facts.backup.server = "s9";
  CHECK(w.look(facts) == ProblemIds{"backup/backup/backup_lost"});
  facts.backup.where = "s3://bucket/one.snap";
  CHECK(w.look(facts).empty());
}

TEST_CASE("a node's own certificate is a problem near its end, until the node has another", "[problems]") {
  Listed w;
  const auto problems_with = [&](Duration left) {
    w.put(node_c1(NodeStatus::ready).with([&](Node& node) {
      node.attributes = StringMap(std::map<std::string, std::string>{
          {health::kCertificateIssuedAttribute, format_rfc3339(w.wall() + -24h * 365)},
          {health::kCertificateExpiresAttribute, format_rfc3339(w.wall() + left)}});
    }));
    return server::certificate_problems(w.state, {}, w.wall());
  };
  CHECK(problems_with(1h).at(0).problem.id == "certificate/c1/certificate_expiring");
  CHECK(problems_with(24h * 365).empty());
}

TEST_CASE("a node that is down tells of the severe fault that it reported last", "[problems]") {
  Listed w;
  w.put(node_c1(NodeStatus::down).with([](Node& node) {
    node.conditions = {{.kind = ConditionKind::disk_full, .severe = true, .detail = "no room"}};
  }));
  w.run(2s);
  CHECK(w.tracker.current().at("node/c1/node_down").detail.ends_with("It had reported: no room"));
}
