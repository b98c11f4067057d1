// SPDX-License-Identifier: MPL-2.0
// Faults that an earlier version of a job may not have.
#pragma once

#include "core/health/verdict.h"

namespace core::health {

// True if the task itself fails, and not its node, its placement or the update.
bool is_failure_of_task(CauseKind cause);
// A sentence to put before the cause's remedy. Empty unless the job's present version has failed to deploy.
std::string revert_remedy(const model::StateView& view, const model::Job& job, CauseKind cause);

}  // namespace core::health
