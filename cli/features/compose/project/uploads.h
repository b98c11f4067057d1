// SPDX-License-Identifier: MPL-2.0
// Finds the attachments of a job that must be large, and pushes their images.
//
//   read_local(): marks what is too large ─> refer_to_large(): references for the plan ─> Uploads::send()
#pragma once

#include "cli/call.h"
#include "cli/common/job_file.h"
#include "core/model/job/large_attachment.h"

namespace cli::project {

// As read_attachment(). What that cannot read as it is too large, or has a link to nothing, is marked as
// large instead, and its entries have no data.
core::Result<core::model::Attachment> read_local(const std::string& path);

// Replaces contents by references until the rest fits into the log. `sources` begin at `folder`.
core::Status refer_to_large(const Call& call, const core::jobspec::JobFile& file, const std::string& folder,
                            core::model::AttachmentContents& contents);
// The same for a job file, whose contents are read for that. Later requests go to the job's namespace.
core::Status attach_files(Call& call, ReadJob& file, const std::string& path);

// The files of a content, also of one that refer_to_large() has replaced.
core::Result<core::model::FileList> files_of(const core::model::Attachment& content);

// A push gives an image a name, which keeps it until a job does. The object deletes these names.
class Uploads {
 public:
  explicit Uploads(const Call& call) : call_(call) {}
  Uploads(const Uploads&) = delete;
  ~Uploads();
  // Pushes those of which the cluster has no copy.
  core::Status send(const core::model::AttachmentContents& contents);

 private:
  const Call& call_;
  std::vector<std::string> names_;
};

}  // namespace cli::project
