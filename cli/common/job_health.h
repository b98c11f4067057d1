// SPDX-License-Identifier: MPL-2.0
// A job's health, and its causes, as `job status`, `why` and `job run` print them.
#pragma once

#include "cli/call.h"
#include "core/health/verdict.h"

namespace cli {

// Nothing if the agent does not say: it is of an earlier release, or the token may not read the job.
std::optional<core::health::Verdict> health_of(const Api& api, const core::model::JobKey& job);

// "degraded (2 of 3) for 4m2s: check "alive" of service web fails"
std::string health_line(const core::model::JobHealth& health, core::WallTime now);

// The causes, with what only nodes and the history know: the last lines of a task that fails, the output of a
// check, and who changed a variable. What the token may not read is left out, with a remark.
std::vector<std::string> cause_lines(const Api& api, const std::string& ns,
                                     const std::vector<core::health::Cause>& causes);

}  // namespace cli
