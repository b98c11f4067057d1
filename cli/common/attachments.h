// SPDX-License-Identifier: MPL-2.0
// Reads the contents of attachments (core/model/job/attachment.h) on the user's machine.
#pragma once

#include <string>
#include <vector>

#include "core/jobspec/attachment_source.h"
#include "core/model/job/attachment.h"

namespace cli {

struct ReadJob;

// A file, or a folder with all that is in it. Links are followed if they stay inside the folder; other links,
// sockets and devices are refused. Errc::not_found; too_large as soon as the limit for one job is exceeded.
core::Result<core::model::Attachment> read_attachment(const std::string& path);
// Relative paths begin at `folder`. Errors name the attachment.
core::Result<core::model::AttachmentContents> read_attachments(
    const std::vector<core::jobspec::AttachmentSource>& sources, const std::string& folder);
// Adds the member "Attachments" to the open body of a request that registers or plans a job, if there are
// any.
void write_attachments(core::json::Writer& body, const core::model::AttachmentContents& contents);
// The same for a job file at `path`: what its `attachment` blocks name, and what it has already.
core::Status write_attachments(core::json::Writer& body, const ReadJob& file, const std::string& path);
// Whether a content is in the file or its variables, which therefore must not be submitted.
bool has_attached_text(const ReadJob& file);

}  // namespace cli
