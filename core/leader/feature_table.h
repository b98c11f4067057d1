// SPDX-License-Identifier: MPL-2.0
// What a feature may add to drains and to garbage collection (core/base/feature.h).
#pragma once

#include <vector>

#include "core/leader/drain/drain_rest.h"
#include "core/model/view.h"

namespace core::leader {

struct FeatureTable {
  // True if a drain leaves this allocation of a system job running.
  bool (*outlasts_drain)(const model::StateView&, const model::Allocation&) = nullptr;
  // True if the node is leaving the cluster for good. Then no allocation outlasts its drain.
  bool (*is_leaving)(const model::StateView&, const NodeId&) = nullptr;
  // Adds to `rest` what the feature has yet to take off a draining node. `leaving`: the allocations that the
  // drain will stop.
  void (*add_to_drain)(const model::StateView&, const model::Node&,
                       const std::vector<model::AllocPtr>& leaving, DrainRest& rest) = nullptr;
  // True if the node may have the only copy of some data. Garbage collection then keeps the node.
  bool (*has_unsettled_data)(const model::StateView&, const NodeId&) = nullptr;
};

}  // namespace core::leader
