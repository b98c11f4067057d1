// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/failover.h"

#include <catch2/catch.hpp>

#include "core/features/machines/membership/enrollment.h"
#include "core/features/machines/model/removal.h"
#include "core/model/node/advertised.h"
#include "core/model/settings/epochs.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::server;

namespace {

struct FailoverState : test::MemoryState {
  NodeId add_node(std::uint64_t n, const std::function<void(model::Node&)>& change) {
    const auto node = test::NodeBuilder(n).with(change).share();
    apply({{index().next(), model::NodeChanged{node}}});
    return node->id;
  }
  void add_record(model::Record record) {
    apply({{index().next(), model::RecordChanged{stored_record(std::move(record))}}});
  }
  void add_member(const std::string& id, const NodeId& node, bool removed) {
    ClusterMember member;
    member.id = id;
    member.node = node;
    member.removed = removed;
    model::Record record;
    record.kind = member_key(id).kind;
    record.name = member_key(id).name;
    record.doc = {to_json(member)};
    CHECK(changes_suspects(record) == removed);
    add_record(record);
  }
};

}  // namespace

TEST_CASE("the node of a failed server is found by the server's id, else by name and address", "[failover]") {
  FailoverState state;
  const auto add = [&](std::uint64_t n, const char* name, const char* address, const std::string& server) {
    return state.add_node(n, [&](model::Node& node) {
      node.name = name;
      node.http_addr = address;
      std::map<std::string, std::string> attributes;
      if (!server.empty()) attributes[std::string(model::kServerAttribute)] = server;
      node.attributes = model::StringMap(attributes);
    });
  };
  const auto renamed = add(1, "other", "10.0.0.9:4646", "s1");
  add(2, "a", "10.0.0.1:4646", "");
  add(3, "a", "10.0.0.1:5646", "s2");
  CHECK(find_suspects(state, {}).nodes.empty());
  CHECK(find_suspects(state, {{ServerId{"s1"}, "a"}}).nodes == std::set{renamed});
}

TEST_CASE("a node whose certificate is revoked is a suspect until it has another", "[failover]") {
  FailoverState state;
  const auto node = state.add_node(1, [](model::Node&) {});
  state.add_member("old", node, true);
  CHECK(find_suspects(state, {}).nodes == std::set{node});
  state.add_member("new", node, false);
  CHECK(find_suspects(state, {}).nodes.empty());
}

TEST_CASE("a node that is being removed gets the time of an ordinary heartbeat", "[failover]") {
  FailoverState state;
  model::Removal removal;
  removal.machine.node = state.add_node(1, [](model::Node&) {});
  CHECK(changes_suspects(to_record(removal)));
  state.add_record(to_record(removal));
  CHECK(find_suspects(state, {}).nodes == std::set{removal.machine.node});
  CHECK(find_suspects(state, {}).unhurried == std::set{removal.machine.node});
}

TEST_CASE("the time after a restore holds for later leaders", "[failover]") {
  constexpr WallTime kRestored{1'700'000'000'000'000'000};
  const auto epoch = model::first_index_of_epoch({}, kRestored);
  FailoverState state;
  const auto silent = state.add_node(1, [](model::Node& node) { node.modify_index = Index{7}; });
  const auto back = state.add_node(2, [&](model::Node& node) { node.modify_index = epoch.next(); });
  state.add_node(3, [](model::Node& node) { node.status = model::NodeStatus::down; });
  using Waits = std::map<NodeId, Duration>;
  CHECK(expected_nodes(state, 5min, kRestored) == Waits{{silent, 0s}, {back, 0s}});

  model::Epochs epochs;
  epochs.begin({.entry = Index{9}, .index = epoch, .restore = "r"});
  state.add_record(epochs.record());
  CHECK(expected_nodes(state, 5min, kRestored + 1min) == Waits{{silent, 5min}, {back, 4min}});
  CHECK(expected_nodes(state, 5min, kRestored + 1h) == Waits{{silent, 5min}, {back, 0s}});
}
