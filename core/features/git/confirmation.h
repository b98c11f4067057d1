// SPDX-License-Identifier: MPL-2.0
// Nobody watches a push being deployed. So a run refuses two kinds of change to production, until the owner
// has confirmed its commit: one that leaves a service's data behind, and one to a project that was deployed
// by hand, whose files and values the repository may lack.
#pragma once

#include "core/api/diff.h"
#include "core/features/compose/read/project.h"
#include "core/features/git/model/order.h"

namespace core::git {

// What a run has read.
struct RunInputs {
  std::vector<std::string> unset_build_values = {};  // a line for each
  bool has_stored_values = false;
};
RunInputs inputs_of(const compose::Project& project, bool has_stored_values);

// `diff` is that of the plan for `next`. Errc::conflict names each change, and the ways to go on.
Status check_confirmed(const Order& order, const RunInputs& inputs, const model::Job& registered,
                       const model::Job& next, const model::JobDiff& diff);

}  // namespace core::git
