// SPDX-License-Identifier: MPL-2.0
// One run, determined by its seed, in two phases. In the first faults occur, and no safety property may be
// violated. In the second everything heals, and all work in progress must be completed.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "tests/sim/backups.h"
#include "tests/sim/checks/settling_watch.h"
#include "tests/sim/faults.h"
#include "tests/sim/feature.h"
#include "tests/sim/isolation.h"
#include "tests/sim/lockers.h"
#include "tests/sim/setup.h"
#include "tests/sim/watchers.h"
#include "tests/sim/workload.h"

namespace sim {

// Evaluations that failed too often are tried again after a minute; everything else takes much less.
inline constexpr core::Duration kCalm = std::chrono::seconds(75);
inline constexpr core::Duration kHistory = kTrouble + kCalm;

struct Outcome {
  std::string broken;    // the first violation; empty: none
  core::Digest history;  // equal for equal runs
  std::uint64_t acknowledged = 0, reads = 0, entries = 0, faults = 0;
};

class History {
 public:
  History(std::uint64_t seed, const Setup& setup);
  Outcome run();
  const Options& options() const { return options_; }
  // All faults that the seed plans, whether this run includes them or not.
  const std::vector<Strike>& planned() const { return planned_; }

 private:
  void watch_settling();
  void wait_for_the_slow();
  void wait_for_launches();
  // The work that is not finished yet; empty if there is none.
  std::string unrest(const Node& leader) const;
  std::optional<std::uint64_t> least_applied() const;
  void check_end();

  World world_;
  Options options_;
  core::Duration trouble_;
  std::vector<Strike> planned_, strikes_;
  Ledger ledger_;
  Cluster cluster_;
  Workload workload_;
  Faults faults_;
  Lockers lockers_;
  Watchers watchers_;
  Backups backups_;
  Participants participants_;
  SettlingWatch settling_;
  std::optional<Isolation> isolation_;
};

}  // namespace sim
