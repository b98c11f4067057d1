// SPDX-License-Identifier: MPL-2.0
// Moves of running allocations to other nodes that make room for what is blocked, part replicas that are on
// one node or, in a cluster that spreads its load, even that out. Each move was tried with the real
// placement, one after the other. Only services move, as far as their groups' migrate.max_parallel allows at
// this moment, and none while it is deployed or keeps data on its node.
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
  bool parts_replicas = false;
};

// At most so many, less those that are still under way.
std::vector<Move> rebalance(const model::StateView& view, std::size_t moves_max, SelectOptions options,
                            Rng& rng);
// Only the moves that part replicas.
std::vector<Move> part_replicas(const model::StateView& view, std::size_t moves_max, SelectOptions options,
                                Rng& rng);
// The moves of those of `allocs` for which other nodes have room, all at the same time.
std::vector<Move> move_elsewhere(const model::StateView& view, const std::vector<model::AllocPtr>& allocs,
                                 SelectOptions options, Rng& rng);

// It was to surge, but its replacement was unhealthy, so the scheduler has kept it. It is not moved again.
bool has_failed_to_leave(const model::StateView& view, const model::Allocation& alloc);
// Whether an allocation of the group may run on until its replacement is healthy.
bool may_surge(const model::TaskGroup& group);
// Whether the allocation's group has several instances, which all run on its node, and may surge.
bool is_crowded_replica(const model::StateView& view, const model::Allocation& alloc);

}  // namespace core::sched
