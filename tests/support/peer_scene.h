// SPDX-License-Identifier: MPL-2.0
// The servers' part of the cluster network, in memory.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/features/network/server/network_command.h"
#include "core/features/network/server/peer_feed.h"
#include "core/features/network/server/subnets.h"
#include "core/model/access/members.h"
#include "core/model/cluster/cluster.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/commands/commands.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"

namespace test::peers {

using namespace core;
using namespace core::model;

// One server, whose writes take no time.
struct PeerScene {
  Cluster state;
  core::server::Subnets duty;
  core::server::PeerFeed feed;
  std::vector<PeerNews> sent;
  Instant now{};

  explicit PeerScene(const std::string& range = "10.224.0.0/11") {
    write({.only_if = {}, .records = {level_record(kOldestLevel)}, .removed = {}});
    duty.rebuild(*view(), range, now);
    settle();
  }
  std::shared_ptr<const StateView> view() { return state.snapshot(); }
  void apply(std::vector<Fact> facts) {
    core::server::Applied applied;
    for (auto& fact : facts) applied.changes.push_back({state.index().next(), std::move(fact)});
    state.apply(applied.changes);
    applied.view = view();
    for (const auto& change : applied.changes) duty.on_change(change, now);
    if (auto news = feed.news_of(applied, "c")) sent.push_back(std::move(*news));
  }
  // Returns false if a condition does not hold.
  bool write(const RecordsChanged& change) {
    const auto before = view();
    for (const auto& condition : change.only_if)
      if (const auto stored = before->record(condition.record);
          (stored ? stored->modify_index : Index{}) != condition.modify_index)
        return false;
    std::vector<Fact> facts;
    for (auto record : change.records) {
      const auto stored = before->record(key(record));
      record.modify_index = state.index().next();
      record.create_index = stored ? stored->create_index : record.modify_index;
      facts.emplace_back(RecordChanged{core::server::stored_record(std::move(record))});
    }
    for (const auto& name : change.removed) facts.emplace_back(RecordRemoved{before->record(name)});
    apply(std::move(facts));
    return true;
  }
  void settle() {
    while (const auto change = duty.advance(*view(), now)) {
      duty.agenda.close_batch()(true, now);
      const bool written = write(*change);
      ASSERT(written);
    }
  }
  void put(Node node) { apply({NodeChanged{std::make_shared<const Node>(std::move(node))}}); }
  void put_member(const std::string& id, const NodeId& node, bool removed) {
    ClusterMember member;
    member.id = id;
    member.node = node;
    member.removed = removed;
    write({.only_if = {},
           .records = {{RecordKind::cluster, member_key(id).name, {to_json(member)}, {}, {}}},
           .removed = {}});
  }
  Result<core::server::Prepared> prepare(const core::server::SwitchNetwork& command) {
    Rng rng{1};
    UuidSeries ids{1};
    const auto current = view();
    core::server::Setting setting{*current, rng, ids, {}, "global"};
    return core::server::prepare(command, setting);
  }
};

// A node that offers the key with this number.
inline Node offering(std::size_t number, std::size_t key_number, const std::string& subnet = "") {
  auto key = sha256(std::to_string(key_number));
  key.back() = '\0';
  return test::NodeBuilder(number)
      .attribute(std::string(kPeerKeyAttribute), to_base64(key))
      .attribute(std::string(kPeerEndpointsAttribute), "192.0.2.1:4649,x\nremove=true,[2001:DB8::1]:4649")
      .attribute(std::string(kPeerWireGuardAttribute), "kernel")
      .attribute(std::string(kPeerSubnetAttribute), subnet)
      .build();
}

}  // namespace test::peers
