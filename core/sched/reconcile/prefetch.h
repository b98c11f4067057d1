// SPDX-License-Identifier: MPL-2.0
// In a deployment, a running allocation is replaced only when its node has fetched the images and artifacts
// of the new version. So the gap is that of a restart, and a version that cannot be fetched stops nothing:
// its deployment fails (core/leader/deployments.h). The same holds for a Compose service whose published port
// another program of the node has.
#pragma once

#include "core/sched/reconcile/reconcile.h"

namespace core::sched {

// Lowers work.replace_max to the allocations that are ready for their replacement, and returns those whose
// nodes have to be asked: the next ones in turn.
std::vector<model::AllocPtr> await_prefetch(GroupWork& work, const model::Job& job,
                                            const model::StateView& view);

}  // namespace core::sched
