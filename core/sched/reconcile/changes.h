// SPDX-License-Identifier: MPL-2.0
// Compares the versions of a job: which is newer, and whether an allocation must be replaced to follow a new
// one, or can be updated in place.
#pragma once

#include <string_view>
#include <utility>

#include "core/model/alloc/alloc.h"

namespace core::sched {

// True if anything differs that running tasks cannot take on: the set of tasks, their drivers, config,
// environment or resources, the group's disk or ports, affinities and spreads. The numbers of allocated ports
// do not count. Also true if one of the jobs lacks the group.
bool needs_replacement(const model::Job& before, const model::Job& after, std::string_view group);

// Orders allocations by the versions of their job. The number alone does not: a job that is purged and
// registered again starts at version 0, while allocations of the purged one may still run.
using VersionOrder = std::pair<Index, std::uint64_t>;
VersionOrder version_order(const model::Allocation& alloc);

// The version in which the allocation is replaced while that of `job` is held back: its own, or null if that
// is of a purged job, which is never placed again.
model::JobPtr version_to_keep(const model::Allocation& alloc, const model::Job& job);

}  // namespace core::sched
