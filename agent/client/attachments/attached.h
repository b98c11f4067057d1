// SPDX-License-Identifier: MPL-2.0
// The attachments of a task on the node, in its control directory, which no task and no other user reaches:
//
//   attached/contents    all of them as the servers sent them; `attached` is in memory if the agent is root
//   attached/N           the file or folder that the task's Nth `attach` block mounts read-only
//   attached-writable/N  likewise with `writable`; on disk, and made only once
//   attached-large/N     likewise for a large attachment, which seeds.h writes
//   delivery             the core::model::Delivery of the running task
#pragma once

#include <map>
#include <optional>
#include <string>

#include "agent/client/driver.h"
#include "core/model/job/derived/revisions.h"
#include "core/model/job/large_attachment.h"

namespace agent::client {

inline constexpr const char* kAttachedLarge = "attached-large";
inline bool is_large_use(const core::model::Attach& use) {
  return !core::model::image_of_revision(use.revision).empty();
}

// Keeps `fetched`, or takes what was kept; writes the files; returns the variables. Errc::not_found: nothing
// was kept, or other revisions. Blocking.
core::Result<std::map<std::string, std::string>> place_attachments(
    const core::model::Task& task, const TaskDirs& dirs,
    const std::optional<core::model::AttachmentContents>& fetched);
// The same for a running task, whose read-only mounts are all that changes. Errc::conflict: `fetched` is of
// another version of the job.
core::Status update_attachments(const core::model::Task& task, const TaskDirs& dirs,
                                const std::optional<core::model::AttachmentContents>& fetched);
// Both are blocking. Without a record, the result has no revisions.
core::Status record_delivery(const TaskDirs& dirs, const core::model::Delivery& delivery);
core::model::Delivery last_delivery(const TaskDirs& dirs);
// Blocking. REQUIRES: place_attachments().
core::Result<core::model::AttachmentContents> kept_attachments(const TaskDirs& dirs);
unsigned attached_mode(const core::model::Attach& use, bool folder, unsigned mode);
// Adds the mounts to the task's volumes. REQUIRES: place_attachments().
core::Status mount_attachments(TaskSpec& spec);
// The variables of a task that an earlier agent started; empty if they cannot be read.
std::map<std::string, std::string> kept_attached_variables(const core::model::Task& task,
                                                           const TaskDirs& dirs);

}  // namespace agent::client
