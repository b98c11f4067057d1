// SPDX-License-Identifier: MPL-2.0
// An operator who saves a snapshot and later restores it, through any server and while faults go on. In one
// seed of four.
#pragma once

#include "tests/sim/workload.h"

namespace sim {

class Backups {
 public:
  Backups(World& world, Cluster& cluster, Workload& workload);

  // For the scheduled backups. Called once, before start().
  core::Rng fork_rng() { return rng_.fork(); }
  void start();
  // No restore begins from now on.
  void calm();

 private:
  void save();
  // Sends the next piece, or after the last the order to restore. Starts again if there is no answer.
  void send();

  World& world_;
  Cluster& cluster_;
  Workload& workload_;
  core::Rng rng_;
  bool active_;
  core::Bytes database_;
  std::uint64_t restores_ = 0, sent_ = 0, requests_ = 0;
};

}  // namespace sim
