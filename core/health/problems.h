// SPDX-License-Identifier: MPL-2.0
// Finds the problems of jobs and nodes in the state.
#pragma once

#include "core/health/alerts.h"
#include "core/model/view.h"

namespace core::health {

// The runs of a periodic or parameterized job are reported as that job. A node that was drained, or made
// ineligible, before it went down is not a problem.
std::vector<Alert> problems_in(const model::StateView& view);
// The causes of a problem, as `nomad why` prints them.
std::string describe(const Alert& problem, const model::StateView& view, WallTime now);
std::vector<Silence> silences_in(const model::StateView& view);

}  // namespace core::health
