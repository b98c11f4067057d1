// SPDX-License-Identifier: MPL-2.0
// Changes the file or folder of a read-only attachment while a task may have it mounted. A bind mount holds
// the inode, so a single file is overwritten, and a folder stays while its entries are replaced. Beside each
// mount `N`, the file `N.revision` has its revision, unless that is still its base. No link is followed.
// Blocking.
#pragma once

#include <set>

#include "agent/client/attachments/source.h"

namespace agent::client {

// In the mark of files that are being changed. No revision equals it, so a crash is followed by a new
// attempt.
inline constexpr const char* kUnknownRevision = "?";

// Whether `name` exists in the directory, and is completely at this revision.
bool has_revision(int directory, const std::string& name, const std::string& revision);
// Call this before `name` is created.
core::Status mark_new_mount(int directory, const std::string& name, const std::string& revision);
// Makes the existing `name` equal to `source`, but leaves the mount points of the task's other mounts.
core::Status update_mount(int directory, const std::string& name, const core::model::Task& task,
                          const core::model::Attach& use, AttachedSource& source,
                          const std::string& revision);

// The paths in the volume that the job's tasks mount by themselves, as keys of core::model::SeedEntries.
std::set<std::string> mounted_subpaths(const core::model::Job& job, const std::string& volume);

}  // namespace agent::client
