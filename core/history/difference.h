// SPDX-License-Identifier: MPL-2.0
// How two states differ, in words.
#pragma once

#include "core/base/limits.h"
#include "core/history/wording.h"

namespace core::history {

// `full` also names the settings in which versions of a job differ. Of their values it shows numbers and
// images.
enum class Detail { brief, full };

// Job by job, each with its deployments and allocations, then the nodes; only what `sight` allows. It stops
// soon after limits::kDifferencesMax. The history entries have no index and time.
HistoryEntries difference(const model::StateView& from, const model::StateView& to, const Sight& sight,
                          Detail detail);

}  // namespace core::history
