// SPDX-License-Identifier: MPL-2.0
#include "core/server/loading.h"

#include <catch2/catch.hpp>

#include "core/features/machines/model/event_members.h"
#include "core/model/access/members.h"
#include "core/model/cluster/cluster.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/forwarding.h"
#include "core/server/rpc/methods.h"
#include "core/server/server.h"
#include "core/server/still_loading.h"
#include "core/server/storing.h"

namespace loading_test {
namespace {

using namespace std::chrono_literals;
namespace cs = core::server;
namespace model = core::model;
namespace raft = core::raft;
using core::Errc;
using core::Index;
using core::Instant;
using core::NodeId;
using core::ServerId;
using core::Term;

constexpr Instant kStart{1000s};
const ServerId kSelf{"self"}, kOther{"other"}, kThird{"third"};
const NodeId kReady{"ready"}, kAlsoReady{"also-ready"}, kDown{"down"};

std::shared_ptr<const model::StateView> outline() {
  model::Cluster cluster;
  for (const auto& id : {kReady, kAlsoReady, kDown}) {
    model::Node node;
    node.id = id;
    node.secret_id = "secret";
    node.attributes =
        std::map<std::string, std::string>{{model::kLevelAttribute, to_string(core::kOwnLevel)}};
    node.status = id == kDown ? model::NodeStatus::down : model::NodeStatus::ready;
    cluster.apply({{Index{1}, model::NodeChanged{std::make_shared<const model::Node>(std::move(node))}}});
  }
  return cluster.snapshot();
}

raft::Output committed(Term term, const std::vector<model::Event>& events = {}) {
  raft::Output out;
  for (const auto& event : events) {
    auto& entry = out.committed.emplace_back();
    entry.kind = raft::EntryKind::command;
    entry.type = model::type_of(event);
    entry.payload = std::make_shared<const core::Bytes>(model::encode_payload(event));
  }
  out.committed.emplace_back().id.term = term;
  return out;
}

cs::Loading follower() { return {kSelf, outline(), {}, core::Rng(1)}; }

// Elected in term 2, after these events.
cs::Loading leader(const std::vector<model::Event>& events = {}) {
  auto loading = follower();
  loading.on_leadership({raft::Role::leader, Term{2}, kSelf}, kStart);
  loading.on_raft(committed(Term{2}, events));
  return loading;
}

bool answers(cs::Loading& loading, const cs::UpdateNodeStatus& heartbeat) {
  const auto answer = loading.heartbeat(heartbeat, kStart, {});
  if (!answer.ok()) CHECK(answer.error().code == Errc::unavailable);
  return answer.ok();
}
bool answers(cs::Loading& loading, const NodeId& node) {
  return answers(loading, cs::UpdateNodeStatus{.node = node, .secret_id = "secret"});
}

model::RecordsChanged removal_of(const std::string& record) {
  return {.only_if = {}, .records = {}, .removed = {{model::RecordKind::cluster, record}}};
}

}  // namespace

TEST_CASE("a loading server takes heartbeats while it leads and knows all that was committed", "[loading]") {
  auto loading = follower();
  loading.on_raft(committed(Term{1}));
  CHECK(!loading.takes_heartbeats());
  loading.on_leadership({raft::Role::leader, Term{2}, kSelf}, kStart);
  CHECK(!loading.takes_heartbeats());
  loading.on_raft(committed(Term{2}));
  CHECK(loading.takes_heartbeats());
  loading.on_leadership({raft::Role::follower, Term{3}, std::nullopt}, kStart);
  CHECK(!loading.takes_heartbeats());
}

TEST_CASE("only a heartbeat that changes nothing is answered from the outline", "[loading]") {
  auto loading = leader();
  const auto answer = loading.heartbeat({.node = kReady, .secret_id = "secret"}, kStart, {});
  REQUIRE(answer.ok());
  CHECK(answer->heartbeat_ttl >= 10s);
  CHECK(answer->nodes == 3);
  CHECK(!answers(loading, kDown));
  CHECK(!answers(loading, NodeId{"unknown"}));
  CHECK(!answers(loading, {.node = kReady, .secret_id = "wrong"}));
  CHECK(!answers(loading, {.node = kReady, .secret_id = "secret", .status = model::NodeStatus::down}));
}

TEST_CASE("entries after the outline hold back the heartbeats of the nodes that they touch", "[loading]") {
  SECTION("none") {
    auto loading = leader({model::EvalsUpdated{}, model::PlansApplied{}, removal_of("something")});
    CHECK(answers(loading, kReady));
  }
  SECTION("one") {
    model::NodeStatusChanged down;
    down.nodes.emplace_back().node = kReady;
    model::NodesDeregistered purged;
    purged.nodes.push_back(kReady);
    for (const auto& event : {model::Event(down), model::Event(purged)}) {
      auto loading = leader({event});
      CHECK(!answers(loading, kReady));
      CHECK(answers(loading, kAlsoReady));
    }
  }
  SECTION("all") {
    for (const auto& event : {model::Event(model::SnapshotRestored{}), model::Event(model::MemberRevoked{}),
                              model::Event(removal_of(std::string(model::kMemberRecords) + "m"))}) {
      auto loading = leader({event});
      CHECK(!answers(loading, kReady));
    }
  }
  SECTION("all, after a snapshot") {
    auto loading = leader();
    raft::Output out;
    out.install.emplace();
    loading.on_raft(out);
    CHECK(!answers(loading, kReady));
  }
}

TEST_CASE("a node that was answered keeps its time when the duties begin, even as a suspect", "[loading]") {
  auto loading = leader();
  REQUIRE(answers(loading, kReady));
  core::leader::HeartbeatTracker duty({}, core::Rng(2));
  duty.expect({{kReady, 0s}, {kAlsoReady, 0s}}, kStart);
  loading.pass_on(duty, kStart);
  duty.suspect({kReady, kAlsoReady});
  CHECK(duty.take_expired(kStart + 30s, 1h) == std::vector{kAlsoReady});
  CHECK(duty.take_expired(kStart + 301s, 1h) == std::vector{kReady});
}

TEST_CASE("a loading leader offers the leadership to each voter that is up to date, and again later",
          "[loading]") {
  raft::StatusReport status;
  status.last.index = Index{5};
  for (const auto& id : {kOther, kThird}) {
    auto& other = status.peers.emplace_back();
    other.peer = {.id = id, .address = id.text, .voter = true};
    other.match = Index{id == kThird ? 5u : 4u};
  }
  auto loading = leader();
  SECTION("one after the other") {
    CHECK(loading.take_successor(status, kStart) == kThird);
    status.peers.front().match = Index{5};
    CHECK(!loading.take_successor(status, kStart));
    loading.on_transfer_done();
    CHECK(loading.take_successor(status, kStart) == kOther);
    loading.on_transfer_done();
    CHECK(!loading.take_successor(status, kStart));
    CHECK(loading.take_successor(status, kStart + cs::Loading::kOfferAgain) == kOther);
  }
  SECTION("not at once to the one that has led") {
    loading.on_leadership({raft::Role::follower, Term{3}, kThird}, kStart);
    loading.on_leadership({raft::Role::leader, Term{4}, kSelf}, kStart);
    loading.on_raft(committed(Term{4}));
    CHECK(!loading.take_successor(status, kStart));
    CHECK(loading.take_successor(status, kStart + cs::Loading::kOfferAgain) == kThird);
  }
  SECTION("not once it has its state") {
    std::vector<cs::Reply> replies;
    loading.on_whole(replies);
    CHECK(!loading.take_successor(status, kStart));
  }
}

TEST_CASE("a server with an outline holds readers until it is loaded, or for some seconds", "[loading]") {
  cs::Config config;
  config.raft.self = kSelf;
  config.outline = true;
  cs::Server server(config, {}, outline(), core::Rng(1), {});
  const auto replies = [&](cs::Input input, core::Duration after) {
    return server.step(std::move(input), kStart + after, {}).replies;
  };
  CHECK(server.loading());
  CHECK(replies(cs::LoadAwaited{1}, 0s).empty());
  CHECK(replies(cs::LoadAwaited{2}, 1s).empty());
  CHECK(server.next_deadline() <= kStart + cs::Loading::kHold);
  const auto late = replies(cs::Woke{}, cs::Loading::kHold);
  REQUIRE(late.size() == 1);
  CHECK(late[0].result.error().code == Errc::no_leader);
  const auto barrier = replies(cs::BarrierAsked{3}, cs::Loading::kHold);
  REQUIRE(barrier.size() == 1);
  CHECK(barrier[0].result.error().detail == cs::kStillLoading);
  const auto loaded =
      replies(cs::Applied{.entries = {}, .changes = {}, .view = outline(), .applied = {}, .replaced = true},
              cs::Loading::kHold);
  REQUIRE(loaded.size() == 1);
  CHECK(loaded[0].ticket == 2);
  CHECK(loaded[0].result.ok());
  CHECK(!server.loading());
}

TEST_CASE("requests of nodes that need the state are refused as by a server that is down", "[loading]") {
  CHECK(cs::check_while_loading(cs::UpdateNodeStatus::kMethod).ok());
  for (const auto method : {cs::WatchAssignment::kMethod, cs::FetchAllocs::kMethod, cs::Query::kMethod,
                            cs::RegisterNode::kMethod, cs::kHttpRequest})
    CHECK(cs::check_while_loading(method).error().code == Errc::unavailable);
}

TEST_CASE("only heartbeats are carried out by a leader that is loading", "[loading]") {
  using cs::Forwarding;
  const cs::Leadership seen{.leader = &kSelf, .about_to_lead = true, .takes_heartbeats = true};
  Forwarding forwarding{core::Rng(1)};
  const auto here = [](const Forwarding::Move& move) {
    return std::holds_alternative<Forwarding::CarryOut>(move);
  };
  CHECK(here(forwarding.submit(1, cs::UpdateNodeStatus{}, seen, kStart)));
  CHECK(here(forwarding.take_over(2, {}, seen, kStart, true)));
  CHECK(!here(forwarding.submit(3, cs::UpdateAllocs{}, seen, kStart)));
  CHECK(!here(forwarding.take_over(4, {}, seen, kStart)));
}

TEST_CASE("the load comes before a snapshot, and is tried again while the database is locked", "[loading]") {
  using cs::Storing;
  Storing storing{Index{7}, true};
  const bool snapshot = GENERATE(false, true);
  REQUIRE(std::holds_alternative<Storing::Load>(storing.next(kStart)));
  if (snapshot) storing.install();
  CHECK(std::holds_alternative<Storing::Rest>(storing.next(kStart)));
  REQUIRE(storing.failed({Errc::busy, "locked"}, kStart));
  CHECK(std::holds_alternative<Storing::Rest>(storing.next(kStart)));
  const auto again = storing.next_wake();
  REQUIRE(again);
  REQUIRE(std::holds_alternative<Storing::Load>(storing.next(*again)));
  storing.loaded();
  CHECK(std::holds_alternative<Storing::Install>(storing.next(*again)) == snapshot);
}

}  // namespace loading_test
