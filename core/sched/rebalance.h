// SPDX-License-Identifier: MPL-2.0
// Moves of running allocations to other nodes that make room for what is blocked or, in a cluster that
// spreads its load, even that out. Each move was tried with the real placement, one after the other. Only
// services move, as far as their groups' migrate.max_parallel allows at this moment, and none while it is
// deployed or keeps data on its node.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "core/base/rng.h"
#include "core/model/view.h"
#include "core/sched/rank/select.h"

namespace core::sched {

struct Move {
  model::AllocPtr alloc;
  model::NodePtr to;  // where it would go now; the scheduler decides again
  std::string why;
};

// At most so many, less those that are still under way.
std::vector<Move> rebalance(const model::StateView& view, std::size_t moves_max, SelectOptions options,
                            Rng& rng);

}  // namespace core::sched
