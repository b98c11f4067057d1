// SPDX-License-Identifier: MPL-2.0
// Finds out which members, nodes and servers are one machine, and which machine an operator means.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/features/machines/membership/enrollment.h"
#include "core/features/machines/model/removal.h"
#include "core/features/machines/removal/stranded.h"
#include "core/server/cluster/peer_api.h"

namespace core::server {

struct ListedNode {
  NodeId id;
  std::string name;
  std::string address;  // of its HTTP port, with or without the port
  Index create_index;
};

struct Inventory {
  std::vector<ClusterMember> members;  // removed ones too
  std::vector<ListedNode> nodes;
  std::vector<ServerHealth> servers;  // of the Raft configuration
  std::vector<model::Removal> removals = {};
};
Inventory inventory_of(const model::StateView& view, std::vector<ServerHealth> servers);

struct RemovalPlan {
  model::MachineIds machine;
  bool holds_keys = false;   // it has joined as a server
  std::string address;       // of its HTTP port, if it is a member
  std::string other_server;  // the HTTP address of a healthy server that stays; empty: none is known
  bool done = false;         // the machine has been removed already
  bool under_way = false;    // its removal has been started
  std::vector<Stranded> stranded = {};
  bool by_leader = true;  // without it, the command of release 0.6 takes the steps itself
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Machine", &RemovalPlan::machine);
    visit("HoldsKeys", &RemovalPlan::holds_keys);
    visit("Address", &RemovalPlan::address);
    visit("OtherServer", &RemovalPlan::other_server);
    visit("Done", &RemovalPlan::done);
    visit("UnderWay", &RemovalPlan::under_way);
    visit("Stranded", &RemovalPlan::stranded);
    visit("ByLeader", &RemovalPlan::by_leader);
  }
};

// `text` is a name, the id of a member, node or server, or a prefix of at least eight characters of such an
// id. The plan's `stranded` is left for the caller to set. Errc::invalid if no machine or
// several match, or if the other servers would have no healthy majority.
Result<RemovalPlan> plan_removal(const Inventory& inventory, std::string_view text);

}  // namespace core::server
