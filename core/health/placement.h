// SPDX-License-Identifier: MPL-2.0
// Explains to an operator why a group cannot be placed.
#pragma once

#include "core/model/alloc/eval.h"
#include "core/model/view.h"

namespace core::health {

// The scheduler's reasons, and what the nodes lack if that is a program which can be installed.
std::string unplaced_text(const model::StateView& view, const model::Job& job, const model::TaskGroup& group,
                          const model::AllocMetric& metric);

// A static port of one of the groups that the ingress has on its nodes; 0 if there is none.
std::int64_t port_of_ingress(const model::StateView& view, const model::Job& job,
                             const std::vector<const model::TaskGroup*>& groups);

}  // namespace core::health
