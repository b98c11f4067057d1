// SPDX-License-Identifier: MPL-2.0
// Checks the promise of core/server/queries/open_work.h: once a job has settled, nothing of it changes.
#pragma once

#include "tests/sim/fleet/fleet.h"

namespace sim::fleet {

// Updates or stops a job, and runs the world until well after it has settled. REQUIRES: all faults have
// ended.
void check_settling(Fleet& fleet, core::Rng rng);

}  // namespace sim::fleet
