// SPDX-License-Identifier: MPL-2.0
// Keeps the contents of attachments as long as a version of a job names them
// (core/model/job/derived/stored_attachments.h).
#pragma once

#include "core/model/job/derived/stored_attachments.h"
#include "store/state/apply/draft.h"

namespace store::state {

// Errc::conflict if the job names a content that is neither stored nor in `added`.
core::Status check_attached(const model::Job& job, const model::SealedAttachments& added, const Draft& draft);
// Stores those of `added` that the job names. Call it only if the job becomes a version.
void put_attached(const model::Job& job, model::SealedAttachments added, Draft& draft);
// For each new version, and after versions of the job were forgotten.
void hold_attached(const model::Job& version, Draft& draft);
void release_attached(const model::JobKey& job, const JobBook& book, Draft& draft);

}  // namespace store::state
