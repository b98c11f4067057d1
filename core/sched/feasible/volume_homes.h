// SPDX-License-Identifier: MPL-2.0
// Where a host volume that an operator creates is of use to the jobs that already ask for it.
#pragma once

#include <set>
#include <string>

#include "core/model/view.h"

namespace core::sched {

// The nodes on which some group that asks for this volume could not run, whatever room they have.
std::set<NodeId> nodes_unfit_for_users(const model::StateView& view, const std::string& ns,
                                       const std::string& name);

}  // namespace core::sched
