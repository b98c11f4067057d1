// SPDX-License-Identifier: MPL-2.0
// The problem of servers without a leader, as one machine sees it.
#pragma once

#include "core/health/problem.h"

namespace core::health {

// `waiting`: the allocations of this machine that cannot start until a server confirms them.
Problem leaderless_problem(std::size_t waiting);

}  // namespace core::health
