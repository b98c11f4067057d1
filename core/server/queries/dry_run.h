// SPDX-License-Identifier: MPL-2.0
// The dry run of a registration: runs the real scheduler over the current state, and writes nothing.
#pragma once

#include <string>

#include "core/base/rng.h"
#include "core/model/settings/scheduler_config.h"
#include "core/model/view.h"
#include "core/server/queries/query_kinds.h"

namespace core::server {

struct DryRunAnswer {
  std::string json;        // as the API has it
  Index job_modify_index;  // of the registered job; 0: none
};
// Fails with the error that registering the job would give.
Result<DryRunAnswer> dry_run(const model::StateView& view, PlanJob request, Rng rng, WallTime now,
                             const model::SchedulerConfig& config = model::default_scheduler_config());

// The job as registering it would store it. Errors as above.
Result<model::JobPtr> as_registered(const model::StateView& view, model::Job job, const std::string& region,
                                    Rng& rng, WallTime now);

}  // namespace core::server
