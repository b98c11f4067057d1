// SPDX-License-Identifier: MPL-2.0
// Schedules one evaluation over a view of the state. The result is a plan, the evaluation as it ends, and the
// evaluations that follow from it. A pure function: the time is given, ids and choices are drawn from the
// generator.
//
// The plan is a proposal. The caller verifies it against the newest state. If it is accepted whole, plan and
// evaluations are written together. If not, what was accepted is written alone, the evaluations are dropped,
// and the same evaluation is scheduled again over a view that shows what was written, at most max_attempts()
// times without progress; then give_up() says how it ends.
#pragma once

#include <cstdint>
#include <vector>

#include "core/base/rng.h"
#include "core/model/alloc/eval.h"
#include "core/model/alloc/plan.h"
#include "core/model/view.h"
#include "core/sched/rank/select.h"

namespace core::sched {

using Options = SelectOptions;
// What the cluster's settings mean for schedulers.
Options options_of(const model::SchedulerConfig& config);

struct Decision {
  model::Plan plan;  // may be empty
  // Complete; or failed with the reason; or blocked again, if it was blocked and not everything could be
  // placed. Lists by group what could not be placed, and why.
  model::Evaluation eval;
  // A blocked evaluation for what could not be placed, the next batch of a rolling update, and evaluations
  // for failed allocations that are rescheduled later.
  std::vector<model::Evaluation> follow_ups;
  // Delayed evaluations of the job for which no allocation waits any more, with the status "canceled".
  std::vector<model::Evaluation> canceled = {};
};

// `fleet` holds the nodes of the view to schedule over. Build it once for many evaluations over one view, or
// over plans laid over it (see Fleet::refresh).
Decision schedule(const model::Evaluation& eval, const Fleet& fleet, Rng& rng, WallTime now,
                  const Options& options = {});
Decision schedule(const model::Evaluation& eval, const model::StateView& view, Rng& rng, WallTime now,
                  const Options& options = {});

// Plans that may be refused or cut down before an evaluation gives up.
std::uint32_t max_attempts(const model::Evaluation& eval);
// The evaluation failed, "maximum attempts reached (N)", and the blocked one that tries again later.
std::vector<model::Evaluation> give_up(const model::Evaluation& eval, Index snapshot, Rng& rng, WallTime now);

}  // namespace core::sched
