// SPDX-License-Identifier: MPL-2.0
// Removes a machine from the CLI, with the HTTP routes of release 0.3. This is for clusters that still have
// such servers, whose leader may not run removals, and for tokens that are not management tokens. An
// interrupted run is not resumed automatically.
#pragma once

#include <functional>

#include "cli/call.h"
#include "core/features/machines/removal/machines.h"

namespace cli::enroll {

// The plan has nothing in `stranded`.
core::Result<core::server::RemovalPlan> plan_by_routes(const Api& api, const std::string& machine);
// `may_detach` is called after the drain; its error stops the removal.
core::Status remove_by_routes(const Api& api, const core::model::MachineIds& machine, core::Duration deadline,
                              const std::function<core::Status()>& may_detach);

}  // namespace cli::enroll
