// SPDX-License-Identifier: MPL-2.0
// The hand-over of an ephemeral disk with `migrate` from an allocation to its replacement. Nothing is stored:
// the answers follow the state. The data counts as arrived when a task of the replacement has started,
// because until then its client may have to copy it again.
#pragma once

#include "core/model/alloc/alloc.h"

namespace core::model {

class StateView;

bool disk_migrates(const Allocation& alloc);
// Whether the allocation was moved, lost, preempted or interrupted, so that its place has to be filled again.
bool had_to_go(const Allocation& alloc);

enum class HandOver {
  none,      // nobody needs the data, or it has arrived
  in_use,    // the allocation has not been stopped yet
  unplaced,  // a replacement is due, but there is none, or its node is away
  copying    // a replacement is placed and has not started yet
};
// Unless this is `none`, neither the allocation nor its directory may be collected.
HandOver hand_over_of(const Allocation& alloc, const StateView& view);

// The allocation from whose directory `alloc` is to copy. That is its predecessor, unless that one never
// started and an earlier one still has the data. Null if no node that responds has it.
AllocPtr data_holder(const Allocation& alloc, const StateView& view);

// A replacement does not wait for a node that is down. It starts without the data, and has a task event that
// ends with these words. That event is never dropped.
inline constexpr const char* kDataNodeGone = "the previous allocation's node is gone";
bool tells_of_data_left_behind(const TaskEvent& event);
// The ended allocation whose data `alloc` has started without; null if there is none, or its node is removed.
AllocPtr data_left_behind_by(const Allocation& alloc, const StateView& view);
// Whether a replacement has started without this allocation's data. Until that replacement is collected,
// neither the allocation nor its directory may be.
bool has_data_left_behind(const Allocation& alloc, const StateView& view);

}  // namespace core::model
