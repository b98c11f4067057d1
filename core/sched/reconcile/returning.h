// SPDX-License-Identifier: MPL-2.0
// Allocations that came back with their node after others had replaced them. Of each two one stays.
#pragma once

#include <vector>

#include "core/sched/reconcile/reconcile.h"

namespace core::sched {

// Whether the allocation runs on a node that is back, but was replaced meanwhile.
bool is_back(const model::Allocation& alloc, const model::StateView& view);

struct Settled {
  std::vector<model::AllocPtr> back;  // originals that stay
  std::vector<model::AllocPtr> gone;  // originals or replacements that are to stop
};
// `allocs` are those of one group of the job.
Settled settle_returned(const model::Job& job, const std::vector<model::AllocPtr>& allocs,
                        const model::StateView& view);

}  // namespace core::sched
