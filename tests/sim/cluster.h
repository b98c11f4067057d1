// SPDX-License-Identifier: MPL-2.0
// The servers and the network between them: which are running, which one leads, and the checks that run all
// the time.
#pragma once

#include <memory>
#include <set>
#include <vector>

#include "tests/sim/membership.h"
#include "tests/sim/network.h"
#include "tests/sim/server/node.h"

namespace sim {

class Cluster {
 public:
  Cluster(World& world, Ledger& ledger, const Options& options);

  // Starts all servers for the first time. They form a cluster.
  void start();
  // Starts a server that is down. If a disk call fails during the start it stays down; if it reports corrupt
  // files without a reason, the run has failed.
  void start(Node& node);
  // Switches a server off for good.
  void retire(Node& node);
  bool retired(const Node& node) const { return retired_.contains(&node); }
  // Ends all faults, starts all servers, and soon makes those members again that operators removed.
  void heal();

  // Most of the other servers see their connections to this one break, one soon after the other. That happens
  // when it dies, and sometimes also while it runs.
  void break_connections(const Node& node);
  // Asks this server, whether it leads or not, to remove a random member, or to add a server that is not one.
  void change_members(Node& asked);
  // Asks this server to transfer leadership to any other.
  void move_leadership(Node& asked);

  const std::vector<std::unique_ptr<Node>>& nodes() const { return nodes_; }
  Network& network() { return network_; }
  // The running leader with the newest term; null if there is none.
  Node* leader() const;
  // A random server that believes that it leads, perhaps in an old term; null if there is none.
  Node* claimant() const;
  // A random running server; null if there is none.
  Node* any() const;

 private:
  Node& find(const core::ServerId& id) const;
  void pass_on(const core::ServerId& from, const core::ServerId& to, core::server::Command command,
               core::RequestId id, const Node::AnswerDone& done);
  Node* one_of(const std::vector<Node*>& nodes) const;
  void bring_back_members();
  void repair(Node& node);
  void watch(Node& node, core::Index seen);

  World& world_;
  Options options_;
  mutable core::Rng rng_;  // mutable, because the const functions above draw from it
  Network network_;
  Membership membership_;
  std::vector<std::unique_ptr<Node>> nodes_;
  std::set<const Node*> retired_;
};

}  // namespace sim
