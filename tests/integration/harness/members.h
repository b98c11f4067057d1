// SPDX-License-Identifier: MPL-2.0
// An agent with a data directory of its own, for tests that replace its data or program.
#pragma once

#include <string>
#include <vector>

#include "tests/integration/harness/cluster.h"

namespace integration {

struct Member {
  Member(const std::string& config, const Ports& ports);
  // A client of these servers that runs raw_exec tasks.
  static std::string client(const std::vector<Ports>& servers);

  // Ends the agent with SIGTERM and starts it again, with `program` (empty: the one under test).
  void restart(const std::string& program = "");
  // Kills the agent and starts it with an empty data directory.
  void lose_data();

  Directory data;
  Agent agent;
};

// Waits until the agent knows a leader.
bool has_leader(const Agent& agent);
// The program of the last release. Empty, and the test skips, if it is not built.
std::string released_program();

}  // namespace integration
