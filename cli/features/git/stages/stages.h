// SPDX-License-Identifier: MPL-2.0
// The stages of a task of the driver `git`. Each runs in a sandbox of its own (agent/features/git/stages.h).
#pragma once

#include "cli/call.h"
#include "core/features/git/model/order.h"

namespace cli::git {

// A stage that has done its work returns Outcome::deployed. An error stands for Outcome::interrupted.
using StageResult = core::Result<core::git::Outcome>;

// Returns only if the repository has long been unreadable, or the agent has gone.
StageResult poll_stage(Call& call, const core::git::Order& order);
StageResult fetch_stage(Call& call, const core::git::Order& order);
StageResult plan_stage(Call& call, const core::git::Order& order);
StageResult build_stage(Call& call, const core::git::Order& order);
StageResult deploy_stage(Call& call, const core::git::Order& order);

}  // namespace cli::git
