// SPDX-License-Identifier: MPL-2.0
// The member "Attachments" of a request that registers or plans a job (core/model/job/attachment.h).
#pragma once

#include <functional>

#include "agent/http/api.h"
#include "core/model/job/derived/stored_attachments.h"

namespace agent::http {

// Reads and checks the member; empty if there is none.
core::Result<core::model::AttachmentContents> attachments_in(core::json::Value body,
                                                             const core::model::Job& job);
// Calls `then` with the job's revisions set, or answers the call with the error. REQUIRES: the call is
// authorized, and a job with attachments has been passed on to a server.
void with_attachments(const Call& call, core::model::Job job, const core::model::AttachmentContents& contents,
                      std::function<void(core::model::JobWithAttachments)> then);

}  // namespace agent::http
