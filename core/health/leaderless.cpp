// SPDX-License-Identifier: MPL-2.0
#include "core/health/leaderless.h"

#include <format>

namespace core::health {

Problem no_leader_problem() {
  return identified(
      {.kind = ObjectKind::server,
       .name = "leader",
       .severity = Severity::critical,
       .cause = CauseKind::no_leader,
       .summary = "the servers have no leader",
       .detail =
           "Until a majority of the servers is in contact, nothing is scheduled, and a machine that has "
           "rebooted starts no task.",
       .remedy =
           "If most servers are lost for good, see docs/operating/lost-machines.md. Else start those that "
           "are down, or repair the network between them: nomad server members"});
}

Problem leaderless_problem(std::size_t waiting) {
  auto out = no_leader_problem();
  if (waiting > 0)
    out.detail = std::format(
        "{} of this machine {} not run, and cannot start until a majority of the servers is in contact: "
        "after a "
        "reboot, only the servers know whether its work has moved elsewhere.",
        waiting == 1 ? "1 allocation" : std::format("{} allocations", waiting), waiting == 1 ? "does" : "do");
  return out;
}

}  // namespace core::health
