// SPDX-License-Identifier: MPL-2.0
// Compares the files that a project mounts with those of its registered job.
#pragma once

#include "cli/features/compose/stack.h"
#include "core/api/diff.h"
#include "core/features/compose/decisions/edited_files.h"

namespace cli::compose {

// The revisions of the job's mounted paths, with the changes of a plan's diff.
core::model::Revisions planned_revisions(const core::model::Job& job, const core::model::JobDiff& diff);

struct LocalMounts {
  core::model::AttachmentContents contents;  // of the paths that the job mounts
  core::model::Revisions revisions;          // a new one for each content that the servers do not know
};
// REQUIRES: the stack has files and a job.
core::Result<LocalMounts> compare_mounts(const Call& call, const Stack& stack);
// Says what the chosen paths would remove from the volumes that they seed, as `up` does. Errc::conflict: a
// file was changed on both sides.
core::Status check_merge(const Call& call, const Stack& stack, const core::model::AttachmentContents& chosen);

// Warns of each mounted file of the services that differs from the one in their containers. It never fails,
// and is silent without the project's files, or without the right to compare them.
void warn_of_edited_files(const Call& call, const Stack& stack, const Names& services);

}  // namespace cli::compose
