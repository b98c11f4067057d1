// SPDX-License-Identifier: MPL-2.0
// The invariants of allocations that leave their node for the sake of others: by preemption, or to rebalance
// the cluster. Each returns a description of the first violation, or an empty string.
#pragma once

#include <cstdint>
#include <string>

#include "core/model/view.h"

namespace sim {

// Of rebalancing, at a time.
inline constexpr std::uint64_t kMovesMax = 2;

// An allocation is preempted only on its successor's node, and for another job whose priority is higher
// by 10.
std::string check_preemptions(const core::model::StateView& state);
// Only services move, at most kMovesMax at a time, and of one group at most its
// migrate.max_parallel.
std::string check_moves(const core::model::StateView& state);
// After healing, in a cluster that rebalances: no move is under way, and none would help.
std::string check_balanced(const core::model::StateView& state);

}  // namespace sim
