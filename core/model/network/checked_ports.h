// SPDX-License-Identifier: MPL-2.0
// The ports of a Compose service that its node checks before an update stops the old container. The scheduler
// knows only the ports of allocations, and not those of the node's other programs.
#pragma once

#include <string>
#include <vector>

#include "core/model/job/job.h"

namespace core::model {

// The fixed ports that `group` of `next` publishes. `before` is the version that runs; it may be null. Empty
// if the update takes a group out of the host's network, because that group's own sockets may hold them.
std::vector<Port> checked_ports(const Job* before, const Job& next, const TaskGroup& group);

// The body of /v1/client/ports, and its answer.
struct PortsToCheck {
  std::vector<Port> ports;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Ports", &PortsToCheck::ports);
  }
};
struct TakenPort {
  std::string trouble;  // names the first port that is taken; empty: all are free
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Trouble", &TakenPort::trouble);
  }
};

}  // namespace core::model
