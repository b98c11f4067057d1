// SPDX-License-Identifier: MPL-2.0
// Reconciles jobs that run on every node (system and sysbatch): each node that accepts work and is feasible
// gets one allocation of each group, or as many as a sysbatch group counts. A node that joins gets its own;
// no allocation moves to another node.
#pragma once

#include <vector>

#include "core/sched/reconcile/reconcile.h"

namespace core::sched {

// REQUIRES: the group runs everywhere. `allocs` are all of the group, of any version. Adds to out.stops.
GroupWork reconcile_everywhere(const model::Job& job, std::size_t group,
                               const std::vector<model::AllocPtr>& allocs, const Setting& setting,
                               Reconciled& out);

}  // namespace core::sched
