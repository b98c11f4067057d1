// SPDX-License-Identifier: MPL-2.0
// One history of servers, clients and data, as the command line sees it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/digests/digest.h"
#include "tests/sim/setup.h"
#include "tests/sim/strikes.h"

namespace sim::fleet {

struct Outcome {
  std::string broken;    // the first violation; empty: none
  core::Digest history;  // equal for equal runs
  std::uint64_t allocs = 0, writes = 0, faults = 0;
};

class Run {
 public:
  Run(std::uint64_t seed, Setup setup);
  Outcome run() const;
  // All faults and procedures that the seed plans, whether this run includes them or not.
  const std::vector<Strike>& planned() const { return planned_; }

 private:
  std::uint64_t seed_;
  Setup setup_;
  std::vector<Strike> planned_;
};

}  // namespace sim::fleet
