// SPDX-License-Identifier: MPL-2.0
#pragma once

#include <set>

#include "core/server/queries/losses.h"

namespace core::server {

// Adds the volumes of these nodes to the losses, and counts groups that fail over as only interrupted.
// `after` is the state without the nodes.
void add_volume_losses(const model::StateView& view, const model::StateView& after,
                       const std::set<NodeId>& nodes, Losses& out);

}  // namespace core::server
