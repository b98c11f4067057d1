// SPDX-License-Identifier: MPL-2.0
// Faults of a service that only show over time. Each function is a part of the verdict (verdict.h).
#pragma once

#include "core/health/verdict.h"

namespace core::health {

struct Finding {
  model::Health health;
  Cause cause;
};

struct Findings {
  std::vector<Finding> all;
  std::optional<WallTime> changes_at;  // by the mere passing of time

  // Whether `time` has come. If not, the findings change then.
  bool reached(WallTime time, WallTime now) {
    if (now < time) changes_at = std::min(changes_at.value_or(time), time);
    return now >= time;
  }
};

// An active deployment that waits for a person: it is paused, or its canaries are healthy.
Findings judge_rollout(const model::StateView& view, const model::Deployment& deployment, WallTime now);
// An update has stopped the last instance that served, and `alloc` takes long to replace it.
Findings judge_outage(const model::StateView& view, const model::Allocation& alloc, const Cause& cause,
                      WallTime now);
// `alloc` runs, but its predecessors have crashed one after the other.
Findings judge_replacements(const model::StateView& view, const model::Allocation& alloc, WallTime now);
// `alloc` has lately started without the data of its migrating disk.
Findings judge_disk(const model::StateView& view, const model::Allocation& alloc, WallTime now);
// The node of `alloc` cannot apply the firewall rules on which its ports depend.
Findings judge_firewall(const model::StateView& view, const model::Allocation& alloc);
bool lacks_firewall(const model::Node& node);
// A job file has just set all counts to 0. `nomad job scale` is taken as meant.
Findings judge_emptiness(const model::StateView& view, const model::Job& job,
                         const std::vector<model::AllocPtr>& allocs, WallTime now);

}  // namespace core::health
