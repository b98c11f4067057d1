// SPDX-License-Identifier: MPL-2.0
// The leader's duty to keep the peers of the cluster network (core/features/network/model/peer.h) in line
// with the nodes: it gives each offer a subnet, and deletes the peer of a node that is purged or whose member
// is removed.
//
// Each write is conditional on the one before it. So a write that is repeated while the first is under way
// cannot give a subnet or a key to two nodes.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "core/features/network/model/peer.h"
#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/model/log/event.h"
#include "core/model/view.h"

namespace core::server {

class Subnets {
 public:
  // `first_range`: switches the network on with this range if it was never switched; may be empty.
  void rebuild(const model::StateView& view, std::string first_range, Instant now);
  void on_change(const model::Change& change, Instant now);
  // Returns the records to write now, if any.
  std::optional<model::RecordsChanged> advance(const model::StateView& view, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  leader::Agenda<leader::Whole> agenda;

 private:
  // The subnets and keys that are taken.
  struct Holders {
    std::map<std::string, NodeId> subnets, keys;
  };
  struct Binding {
    NodeId node;
    bool removed = false;
  };

  void note(const model::Record& record, bool removed);
  void note_peer(const NodeId& node, std::optional<model::NetworkPeer> peer);
  void note_member(const std::string& member, Binding binding);
  // Unset: the node's member was removed. Empty: it has none.
  std::optional<std::string> member_of(const NodeId& node) const;
  std::optional<model::NetworkPeer> wanted(const model::StateView& view, const NodeId& node, Holders& batch);
  std::string subnet_for(const model::NetworkPeer& offer, const Holders& batch) const;

  std::string first_range_;
  std::optional<model::Ipv4Range> range_;
  std::map<NodeId, model::NetworkPeer> peers_;
  Holders holders_;
  std::map<std::string, Binding> members_;
  std::map<NodeId, std::set<std::string>> bound_;
  std::set<NodeId> doubtful_;  // their peers may have to change
  std::set<NodeId> refused_;   // they wait for a subnet or a key to become free
  bool all_doubtful_ = false;
};

}  // namespace core::server
