// SPDX-License-Identifier: MPL-2.0
// Shows what an upgrade or a reboot would do.
#pragma once

#include "cli/call.h"
#include "core/features/maintenance/server/plan.h"

namespace cli::maintenance {

void show_plan(const Call& call, const core::maintenance::Plan& plan, bool reboots);
core::Result<core::maintenance::Plan> read_plan(const Call& call, const core::maintenance::Request& request);
// After a procedure: names the machines that take no part now. That may have changed since its plan.
void recall_left_out(const Call& call, core::maintenance::Request request);

}  // namespace cli::maintenance
