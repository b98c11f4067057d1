// SPDX-License-Identifier: MPL-2.0
// Follows the causes of a verdict one step further: to a job that this one needs, the change that came just
// before, the last crash, and the next attempt. It may read all jobs of the namespace, so it is for one job
// that somebody asks about.
#pragma once

#include "core/health/verdict.h"

namespace core::health {

// The verdict with its leads, and with the beginning that its problem has in the stored list.
Verdict explain(const model::StateView& view, const model::Job& job, WallTime now);

}  // namespace core::health
