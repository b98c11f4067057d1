// SPDX-License-Identifier: MPL-2.0
// Revisions of attachments that reach running tasks in place. Such a revision names its base, which is the
// last revision that replaced the tasks. A mount can change between any two revisions with the same base, so
// a revert is in place too.
//
//   RANDOM[@DIGEST]        its own base; the digest is that of a large attachment
//   RANDOM~BASE[@DIGEST]   BASE has "=" for "@", since nodes take what follows the first "@" for the digest
#pragma once

#include "core/model/job/job.h"

namespace core::model {

// As Attach::revision of a submitted job, this asks for a revision with the base of the stored one.
inline constexpr const char* kInPlaceRevision = "in-place";

std::string base_revision(std::string_view revision);
bool is_in_place_revision(std::string_view revision);
// Without the suffix of a large attachment.
std::string revision_after(std::string_view previous, const std::string& random);

// True for a read-only mount, and for a seed. A writable copy is the task's own, and a variable is fixed.
bool changes_in_place(const Task& task, const Attach& use);
// The task's attachments as far as a change of them replaces it.
std::vector<Attach> attachments_as_created(const Task& task);

using Revisions = std::map<std::string, std::string>;  // by the attachment's name
// Only those that change in place.
Revisions mounted_revisions(const Task& task);
bool same_mounted_revisions(const TaskGroup& a, const TaskGroup& b);

// The servers may have a newer version of an allocation than its node. So the contents that they send have an
// entry with the task's in-place revisions.
void add_revisions(const Task& task, AttachmentContents& contents);
std::string revision_in(const AttachmentContents& contents, const Attach& use);

// The outcome of a node's last attempt to update the mounts of a running task.
struct Delivery {
  Revisions revisions = {};
  std::string error = {};  // empty: the task has these revisions
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Revisions", &Delivery::revisions);
    visit("Error", &Delivery::error);
  }
};

}  // namespace core::model
