// SPDX-License-Identifier: MPL-2.0
// The faults of a history of outages: the agent is gone or paused for long, or its disk is full.
#include "tests/sim/client/history.h"

namespace sim::client {

void History::strike_outage(core::Rng rng) {
  const auto length = rng.jitter(rng.chance(500) ? 3s : 40s);
  const auto kind = rng.below(100);
  if (kind < 25) return kill_agent(length);
  if (kind < 60) return pause_agent(length);
  if (kind < 70) return servers_.go_away(length);
  world_.say("the disk is full for " + core::format_duration(length));
  machine_.full_until = std::max(machine_.full_until, world_.now() + length);
}

void History::pause_agent(core::Duration length) {
  if (!host_) return;
  world_.say("the agent is paused for " + core::format_duration(length));
  host_->pause(length);
}

// The servers give the work of a node to others when its agent has been gone for longer than its heartbeats
// allow.
void History::watch_absence() {
  if (host_ && host_->up_since() <= world_.now()) present_at_ = world_.now();
  if (world_.now() - present_at_ > Servers::kTtl + Servers::kGrace) servers_.give_work_away();
}

}  // namespace sim::client
