// SPDX-License-Identifier: MPL-2.0
// Faults that begin and end, as the watches of tasks and of servers measure them. A condition must begin once
// its fault has lasted, never without one, and end after it; also across restarts of the agent and elections.
#pragma once

#include <string>

#include "core/base/rng.h"

namespace sim::watches {

// Each returns the first violation; empty: none.
std::string watch_tasks(core::Rng rng);
std::string watch_servers(core::Rng rng);

}  // namespace sim::watches
