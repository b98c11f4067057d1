// SPDX-License-Identifier: MPL-2.0
// Data on a node of which the servers know only through the node and its allocations. Garbage collection
// keeps those, so that the removal of the machine can name the data.
#pragma once

#include "core/model/view.h"

namespace core::leader {

// Whether the allocation is the newest of an instance that its job still wants. System jobs do not count:
// their data is about the node.
bool is_current_instance(const model::StateView& view, const model::Allocation& alloc);
// Whether the allocation had to leave its node, has no replacement yet, and has left data there: on a sticky
// disk, or in a host volume of the node's configuration.
bool has_left_data_on_node(const model::StateView& view, const model::Allocation& alloc);
// Whether an allocation has left data on the node, or a feature knows of such data.
bool has_unsettled_data(const model::StateView& view, const NodeId& node);

}  // namespace core::leader
