// SPDX-License-Identifier: MPL-2.0
// Decides which commit is deployed next, and what has come of the last one.
#pragma once

#include <optional>

#include "core/features/git/model/source.h"
#include "core/model/view.h"

namespace core::git {

// Ends the runs whose jobs have ended, and begins those that are due. A target has one run at a time, always
// of its branch's newest commit. Previews take turns, and none begins while production's run goes on.
void advance_runs(Source& source, const model::StateView& view, WallTime now);

// Those of the target's newest run, oldest first.
std::vector<model::AllocPtr> allocs_of_run(const Source& source, const Target& target,
                                           const model::StateView& view);

// When the newest run is repeated, if it was interrupted.
std::optional<WallTime> retry_time(const Target& target);

}  // namespace core::git
