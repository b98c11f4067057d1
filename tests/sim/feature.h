// SPDX-License-Identifier: MPL-2.0
// How the simulators reach the code that drives features, so that they also link without it (tests/kernel).
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/base/digests/digest.h"
#include "core/base/rng.h"
#include "tests/sim/setup.h"
#include "tests/sim/strikes.h"
#include "tests/sim/world.h"

namespace sim {

class Cluster;
class Ledger;

// Does a feature's I/O in a history of servers, and checks its invariants.
class Participant {
 public:
  virtual ~Participant() = default;
  // The faults have ended.
  virtual void calm() = 0;
  // The first violation at the end of the history; empty if there is none.
  virtual std::string check() const { return ""; }
};
using Participants = std::vector<std::unique_ptr<Participant>>;

// A history of servers that have not started. A participant must not draw from the world's generator: the
// seeds that tests/mutants names would replay other histories.
struct HistoryParts {
  World& world;
  Ledger& ledger;
  Cluster& cluster;
  std::uint64_t seed;
  core::Rng backups_rng;
};

struct ClusterOutcome {
  std::string broken;    // the first violation; empty: none
  core::Digest history;  // equal for equal runs
  std::uint64_t allocs = 0, writes = 0, faults = 0;
};

// One history of servers, clients and data, as the command line sees it.
class ClusterHistory {
 public:
  virtual ~ClusterHistory() = default;
  virtual ClusterOutcome run() const = 0;
  // All faults and procedures that the seed plans, whether this run includes them or not.
  virtual const std::vector<Strike>& planned() const = 0;
};

// Returns the first violation; empty if there is none.
using SeedCheck = std::string (*)(std::uint64_t seed);

struct FeatureList {
  Participants (*participants)(const HistoryParts&) = nullptr;
  std::vector<SeedCheck> server_checks = {};  // each seed of `sim` runs them
  std::vector<SeedCheck> client_checks = {};  // each seed of `sim --client` runs them
  std::unique_ptr<ClusterHistory> (*cluster_history)(std::uint64_t seed, const Setup&) = nullptr;
};

// Defined in tests/sim/features/list.cpp.
const FeatureList& feature_list();

}  // namespace sim
