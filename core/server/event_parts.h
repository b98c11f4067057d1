// SPDX-License-Identifier: MPL-2.0
// Splits the leader's own events that grow with the cluster, so that each part fits into a log entry.
#pragma once

#include <vector>

#include "core/model/log/event.h"

namespace core::server {

// Even, so that a failed evaluation stays with its follow-up. One with the metrics of a failed placement
// takes several KB.
inline constexpr std::size_t kEvalsInPart = 512;

// Together the parts do what the event does, and each can be applied without the others. A node stays with
// all of its evaluations. Most events are their only part.
std::vector<model::Event> in_parts(model::Event event);

}  // namespace core::server
