// SPDX-License-Identifier: MPL-2.0
// How two states differ, in words.
#pragma once

#include "core/history/wording.h"

namespace core::history {

// More than anybody reads; it bounds the memory for two states that have nothing in common.
inline constexpr std::size_t kDifferencesMax = 20'000;

// `full` also names the settings in which versions of a job differ. Of their values it shows numbers and
// images.
enum class Detail { brief, full };

// Job by job, each with its deployments and allocations, then the nodes; only what `sight` allows. It stops
// soon after kDifferencesMax. The history entries have no index and time.
HistoryEntries difference(const model::StateView& from, const model::StateView& to, const Sight& sight,
                          Detail detail);

}  // namespace core::history
