// SPDX-License-Identifier: MPL-2.0
// One history of servers, clients and data.
#pragma once

#include <cstdint>
#include <vector>

#include "tests/sim/feature.h"

namespace sim::fleet {

using Outcome = ClusterOutcome;

class Run final : public ClusterHistory {
 public:
  Run(std::uint64_t seed, Setup setup);
  Outcome run() const override;
  const std::vector<Strike>& planned() const override { return planned_; }

 private:
  std::uint64_t seed_;
  Setup setup_;
  std::vector<Strike> planned_;
};

}  // namespace sim::fleet
