// SPDX-License-Identifier: MPL-2.0
// Makes a preview of the Compose project of a branch. This only spares the branch's author a second file: the
// servers enforce the rules themselves (check.h).
#pragma once

#include "core/features/compose/read/project.h"
#include "core/features/git/model/order.h"
#include "core/model/job/job.h"

namespace core::git {

inline constexpr std::int64_t kPreviewPriority = 10, kPreviewOomScore = 800;

// Takes away what a preview may not have, with a warning for each, and gives it its own volumes and domains.
// `source`: the name of production's project.
void make_preview(compose::Project& project, const std::string& source, const PreviewRules& rules);
// Adds what a Compose file cannot say.
void make_preview(model::Job& job);

}  // namespace core::git
