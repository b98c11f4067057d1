// SPDX-License-Identifier: MPL-2.0
// Programs that follow the evaluations with blocking queries, one after the other, at any server.
#pragma once

#include <vector>

#include "tests/sim/cluster.h"

namespace sim {

class Watchers {
 public:
  Watchers(World& world, Ledger& ledger, Cluster& cluster);
  void start();
  // All faults have ended. Soon after this, a change must wake every query that waits for one.
  void calm() { calm_since_ = world_.now(); }
  // Faults begin again.
  void trouble() { calm_since_.reset(); }

 private:
  struct Watcher {
    core::Index seen;         // the newest index in any answer
    std::uint64_t asked = 0;  // queries so far; only the last one counts
    Node* at = nullptr;       // that has not answered it yet
    std::uint64_t life = 0;   // of that server
    core::Instant since;      // when it was asked
    core::server::Query query;
    int overdue = 0;  // so many times in a row the server had news and had not told them
  };
  void ask(std::size_t number);
  void answered(std::size_t number, const Node& node, core::Index floor, const Node::Found& found);
  void look(std::size_t number);
  void check_awake(Watcher& self);

  World& world_;
  Ledger& ledger_;
  Cluster& cluster_;
  core::Rng rng_;
  std::vector<Watcher> watchers_;
  std::optional<core::Instant> calm_since_;
};

}  // namespace sim
