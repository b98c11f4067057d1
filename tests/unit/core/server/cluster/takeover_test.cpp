// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/takeover.h"

#include <catch2/catch.hpp>

#include "core/features/machines/membership/enrollment.h"
#include "core/features/network/model/peer.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/trial.h"
#include "core/model/stored_record.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::server;

namespace {

struct TakeoverState : test::MemoryState {
  void add_record(model::Record record) {
    apply({{index().next(), model::RecordChanged{stored_record(std::move(record))}}});
  }
  NodeId add_machine(std::uint64_t number, MemberRole role) {
    const auto node =
        test::NodeBuilder(number).with([](model::Node& one) { one.http_addr = "10.0.0.1:4646"; }).share();
    put(node);
    ClusterMember member;
    member.id = node->id.text;
    member.node = node->id;
    member.role = role;
    add_record(cluster_record(member_key(member.id), to_json(member)));
    add_record(to_record(model::NetworkPeer{node->id}));
    return node->id;
  }
};

}  // namespace

TEST_CASE("a takeover writes off the lost servers, and a trial all other machines", "[takeover]") {
  TakeoverState replaced, restored;
  const auto lost = restored.add_machine(1, MemberRole::server);
  const auto worker = restored.add_machine(2, MemberRole::client);
  for (auto* state : {&replaced, &restored}) state->add_machine(3, MemberRole::server);
  const model::RecordKey volume{model::RecordKind::csi_volume, "default/data"};
  restored.add_record(cluster_record(volume, "{}"));
  model::SnapshotRestored event;
  CHECK(plan_takeover(replaced, restored, event).written_off.empty());
  SECTION("a takeover") {
    event.takeover = true;
    const auto plan = plan_takeover(replaced, restored, event);
    REQUIRE(plan.written_off.size() == 1);
    CHECK(plan.written_off[0]->id == lost);
    CHECK(is_written_off(*plan.written_off[0]));
    REQUIRE(plan.records.size() == 1);
    CHECK(model::decode_record<ClusterMember>(*plan.records.at(member_key(lost.text))).value().removed);
  }
  SECTION("a trial, or any restore in one") {
    event.trial = GENERATE(true, false);
    if (!event.trial) replaced.add_record(cluster_record(model::kTrialRecord, "{}"));
    const auto plan = plan_takeover(replaced, restored, event);
    CHECK(plan.written_off.size() == 2);
    for (const auto& node : plan.written_off) CHECK(node->http_addr.empty());
    CHECK(plan.records.at(model::kTrialRecord));
    CHECK_FALSE(plan.records.at(model::peer_key(worker)));
    CHECK_FALSE(plan.records.at(volume));
  }
}

TEST_CASE("no restore turns production into a trial", "[takeover]") {
  TakeoverState replaced, restored;
  model::SnapshotRestored trial;
  trial.trial = true;
  CHECK(check_takeover(replaced, restored, trial).ok());
  replaced.add_record(cluster_record(kRecoveryRecord, "{}"));
  CHECK_FALSE(check_takeover(replaced, restored, trial).ok());
  CHECK(check_takeover(replaced, restored, {}).ok());
  restored.add_record(cluster_record(model::kTrialRecord, "{}"));
  CHECK_FALSE(check_takeover(replaced, restored, {}).ok());
}
