// SPDX-License-Identifier: MPL-2.0
// Which ends of a task are crashes.
#pragma once

#include <vector>

#include "core/model/alloc/alloc.h"

namespace core::health {

using EventCursor = std::vector<model::TaskEvent>::const_reverse_iterator;

// The events of `task` that follow a crash, the newest first. A worker that exits with 0 to be started afresh
// has not crashed.
std::vector<EventCursor> crashes_in(const model::TaskState& task, const model::Allocation& alloc);

}  // namespace core::health
