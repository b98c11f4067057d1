// SPDX-License-Identifier: MPL-2.0
// What follows from the stored releases for the proxies, the scheduler, the nodes and the list of problems.
#pragma once

#include "core/features/ingress/release/instances.h"
#include "core/health/problem.h"
#include "core/sched/update_hold.h"

namespace core::ingress {

// Clears `ready` of the job's instances that must get no traffic. Those of a failed release still get it if
// their group has no other instance, since some of their pages may work.
void withhold_traffic(const model::StateView& view, const model::Job& job, std::vector<Instance>& instances);

// REQUIRES: the group is part of an active deployment, or of one that is being planned.
sched::UpdateHold hold_of(const ReleaseGroup& group);

// The orders for a proxy's node. Each node counts; one probes an instance, its own node if that can.
std::vector<ReleaseWatch> watches_for(const model::StateView& view, const NodeId& node);

// A warning is a problem for a day, or until its instance is replaced.
std::vector<health::Suspicion> release_problems(const model::StateView& view, WallTime now);

}  // namespace core::ingress
