// SPDX-License-Identifier: MPL-2.0
// A last phase of a history, in a cluster at rest: a minority of the servers is cut off from the others, or
// suspended, while clients use them. The clients run core/client's heartbeats and choice of a server, and
// reach all servers. None of their nodes may be marked down.
#pragma once

#include <memory>
#include <vector>

#include "tests/sim/cluster.h"

namespace sim {

class BeatingClient;

class Isolation {
 public:
  Isolation(World& world, Cluster& cluster);
  ~Isolation();

  // REQUIRES: all servers run and vote, at least three, and one leads. Leaves the cluster divided.
  void run();

 private:
  void isolate(const std::vector<Node*>& minority);
  // Fails the run if a node is not ready according to the leader.
  void check_nodes();

  World& world_;
  Cluster& cluster_;
  core::Rng rng_;
  std::vector<std::unique_ptr<BeatingClient>> clients_;
};

}  // namespace sim
