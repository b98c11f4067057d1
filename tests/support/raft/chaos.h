// SPDX-License-Identifier: MPL-2.0
// Runs a RaftCluster with random faults, all derived from one seed: writes, reads, changes of members and of
// leadership, during crashes, pauses, partitions and packet loss. Then the faults stop, and the cluster must
// converge.
#pragma once

#include <cstdint>
#include <string>

namespace test {

struct ChaosReport {
  std::string broken;  // the first violation; empty: none
  std::uint64_t committed = 0;
  std::uint64_t acknowledged = 0;
  std::uint64_t terms = 0;
  std::uint64_t reads = 0;
  std::uint64_t snapshots_sent = 0;
  std::uint64_t changes = 0;
  std::uint64_t transfers = 0;
  std::string fingerprint;  // of the whole run: the same seed must give the same one
};

ChaosReport run_chaos(std::uint64_t seed);

}  // namespace test
