// SPDX-License-Identifier: MPL-2.0
// What the removal of a machine means for the drain of its node.
#include <algorithm>

#include "core/features/machines/model/removal.h"
#include "core/leader/feature_table.h"

namespace core {
namespace {

bool has_active_removal(const model::StateView& view, const NodeId& node) {
  return std::ranges::any_of(model::removals_of(view), [&](const model::Removal& one) {
    return one.active() && one.machine.node == node;
  });
}

}  // namespace

extern const leader::FeatureTable kMachinesLeader{.is_leaving = has_active_removal};

}  // namespace core
