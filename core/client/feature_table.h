// SPDX-License-Identifier: MPL-2.0
// What a feature may add to the decisions of a client; see core/base/feature.h.
#pragma once

#include <vector>

#include "core/base/feature.h"
#include "core/client/host/program_trials.h"
#include "core/model/alloc/alloc.h"

namespace core::client {

struct FeatureTable {
  // Adds the trials of the programs that the feature runs.
  void (*add_program_trials)(bool as_root, std::vector<ProgramTrial>& trials) = nullptr;
  // True if the allocation's stop waits for requests that were routed to it, until NetworkReported::drained.
  bool (*drains_requests)(const model::Allocation&) = nullptr;
};

}  // namespace core::client
