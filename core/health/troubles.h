// SPDX-License-Identifier: MPL-2.0
// What needs attention, as far as the state shows it: jobs and nodes.
#pragma once

#include "core/health/alerts.h"
#include "core/model/view.h"

namespace core::health {

// The runs of a periodic or parameterized job are reported as that job. A node that was drained, or made
// ineligible, before it went down was meant to.
std::vector<Alert> troubles_in(const model::StateView& view);
// Its causes, as `nomad why` prints them.
std::string describe(const Alert& trouble, const model::StateView& view, WallTime now);
std::vector<Silence> silences_in(const model::StateView& view);

}  // namespace core::health
