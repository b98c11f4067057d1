// SPDX-License-Identifier: MPL-2.0
// The evaluations that follow from an evaluation.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/rng.h"
#include "core/model/alloc/eval.h"
#include "core/model/alloc/plan.h"
#include "core/model/view.h"
#include "core/sched/reconcile/reconcile.h"

namespace core::sched {

struct Origin {
  const model::Evaluation& eval;
  const model::Job* job;  // null if it is gone
  Index snapshot;
  WallTime now;
  EvalId last;  // the last follow-up so far; empty: none
};

// The status description of a blocked evaluation that waits only for other jobs.
inline constexpr const char* kAwaitsJobs = "created to wait for other jobs";

// Waits for capacity; class_eligibility and the like are the caller's to set.
model::Evaluation blocked_eval(const Origin& origin, Rng& rng);
// Waits because plans were refused too often.
model::Evaluation out_of_attempts_eval(const Origin& origin, Rng& rng);

// Evaluations for failed allocations, one for those due within a few seconds of each other, and which
// allocation waits for which.
struct DelayedEvals {
  std::vector<model::Evaluation> evals;
  std::vector<std::pair<model::AllocPtr, EvalId>> waiting;
};
DelayedEvals delayed_evals(const Origin& origin, std::vector<Later> later, Rng& rng);
// The same for allocations that may come back with their nodes, due when it is too late for that.
DelayedEvals timeout_evals(const Origin& origin, const std::vector<Away>& away, Rng& rng);

// The job's delayed evaluations for which none of its `allocs` waits once the plan is applied, as canceled.
// Left pending, they would keep a job that has ended from being dead.
std::vector<model::Evaluation> obsolete_evals(const Origin& origin,
                                              const std::vector<model::AllocPtr>& allocs,
                                              const model::Plan& plan, const model::StateView& view);

}  // namespace core::sched
