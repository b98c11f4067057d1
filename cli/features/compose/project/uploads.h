// SPDX-License-Identifier: MPL-2.0
// Finds the attachments of a job that must be large, and pushes their images.
//
//   read_local(): marks what is too large ─> refer_to_large(): references for the plan ─> Uploads::send()
#pragma once

#include "cli/call.h"
#include "cli/common/job_file.h"
#include "cli/features/compose/project/large_files.h"
#include "core/model/job/large_attachment.h"

namespace cli::project {

// Like read_attachment(). But content that is too large for it, or contains a dangling link, is marked as a
// large attachment, whose entries have no data.
core::Result<core::model::Attachment> read_local(const std::string& path);

// Replaces contents with references to images until the rest fits into the Raft log. Relative paths begin at
// `folder`.
core::Status refer_to_large(const Call& call, const core::jobspec::JobFile& file, const std::string& folder,
                            core::model::AttachmentContents& contents);
// Replaces the content `name` with the tree, whose files are sorted. It is large unless all of it is in
// memory, and fits into the log.
core::Status attach_tree(const Call& call, const core::model::Job& job, const std::string& name,
                         LocalTree tree, core::model::AttachmentContents& contents);
// Reads the files that a job file mounts, and calls refer_to_large(). Later requests go to the job's
// namespace.
core::Status attach_files(Call& call, ReadJob& file, const std::string& path);

// The files of a content, also of one that refer_to_large() has replaced.
core::Result<core::model::FileList> files_of(const core::model::Attachment& content);

// Pushes the images of large attachments. Each gets a temporary name, which protects it from garbage
// collection until a job refers to it. The destructor deletes these names.
class Uploads {
 public:
  explicit Uploads(const Call& call) : call_(call) {}
  Uploads(const Uploads&) = delete;
  ~Uploads();
  // Pushes the large attachments of which the cluster has no copy.
  core::Status send(const core::model::AttachmentContents& contents);

 private:
  const Call& call_;
  std::vector<std::string> names_;
};

}  // namespace cli::project
