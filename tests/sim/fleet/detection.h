// SPDX-License-Identifier: MPL-2.0
// How the leader notices dead machines: gives it the hints of gossip, right and wrong, and checks its
// verdicts.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tests/sim/fleet/fleet.h"

namespace sim::fleet {

class Detection {
 public:
  explicit Detection(Fleet& fleet) : fleet_(fleet) {}

  // Call every second.
  void look();

 private:
  void give_hints(Node& server);
  // A machine that is silent while one leader works is taken for down.
  std::string check_noticed(const Machine& machine) const;
  // A leader does not take a node for down within the time that it has granted it.
  std::string check_not_early(const Machine& machine) const;

  Fleet& fleet_;
  std::map<std::string, std::pair<std::uint64_t, std::vector<core::server::FailedServer>>>
      hints_;                                   // with the life
  std::pair<core::Term, std::uint64_t> reign_;  // the leader's term, and the number of restores
  core::Instant steady_since_{};                // the same reign, and all servers have worked
  std::map<std::string, core::Instant> answered_at_;
};

}  // namespace sim::fleet
