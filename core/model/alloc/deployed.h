// SPDX-License-Identifier: MPL-2.0
// How allocations affect their deployment: its counts, and whether its canaries can be promoted.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/model/alloc/alloc.h"
#include "core/model/alloc/deployment.h"

namespace core::model {

// Update the group's counts when an allocation joins the deployment (Joins), and when its health changes;
// `known` is its health before the change. The first allocation, and each one that becomes healthy, restarts
// the progress deadline.
struct Joins {};
void count(DeployedGroup& group, const Allocation& alloc, Joins, WallTime now);
void count(DeployedGroup& group, const Allocation& alloc, std::optional<bool> known, WallTime now);

using FindAlloc = std::function<AllocPtr(const AllocId&)>;

// The number of canaries that run and are healthy.
std::int64_t healthy_canaries(const DeployedGroup& group, const FindAlloc& alloc);

// Why these groups cannot be promoted, in Nomad's words; empty if they can. An empty `groups` means all
// groups.
std::vector<std::string> promotion_faults(const Deployment& deployment,
                                          const std::vector<std::string>& groups, const FindAlloc& alloc);

}  // namespace core::model
