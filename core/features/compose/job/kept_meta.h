// SPDX-License-Identifier: MPL-2.0
// The meta that commands add to a project's groups. A job without it would replace their containers.
#pragma once

#include "core/base/feature_level.h"
#include "core/model/job/job.h"

namespace core::compose {

// Also marks the group as recreated if it is stopped in another way now, which alone replaces no task.
void copy_kept_meta(const model::TaskGroup& registered, model::TaskGroup& next);
// Adds the keys that a command of the level `sender` does not know, where both jobs have the group, the task
// or the service.
void keep_unknown_meta(const model::Job& stored, FeatureLevel sender, model::Job& sent);
// Adds that of the job's groups, and the job's kLevelNote, to the text of a Translation.
void print_kept_meta(const model::Job& job, std::string& text);

}  // namespace core::compose
