// SPDX-License-Identifier: MPL-2.0
// Decides which branches have a preview.
#pragma once

#include "core/base/rng.h"
#include "core/features/git/model/source.h"
#include "core/model/view.h"

namespace core::git {

// Ends the previews whose branch is gone or has been idle too long, and adds those that there is room for,
// the newest push first. A preview keeps its place, and never takes over a namespace that exists.
void choose_previews(Source& source, const model::StateView& view, Rng& rng, WallTime now);

// Why the branch gets no new preview now; empty if it gets one.
std::string preview_obstacle(const Source& source, const Head& head, const model::StateView& view,
                             WallTime now);

// Null unless production lacks room that a preview may have. Then it is the one with the oldest push.
const Target* preview_in_the_way(const Source& source, const model::StateView& view);

}  // namespace core::git
