// SPDX-License-Identifier: MPL-2.0
// Reads and decodes a job file, from a path or from standard input ("-").
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>
#include <vector>

#include "cli/commands.h"
#include "core/jobspec/decode.h"

namespace cli {

struct JobFileOptions {
  bool hcl1 = false;
  std::vector<std::string> variables;       // -var 'k=v'
  std::vector<std::string> variable_files;  // -var-file
  bool strict = true;                       // a variable that the file does not declare is an error
  std::size_t columns = 0;                  // width of the terminal; 0: unlimited
  std::optional<std::string> text = {};     // of the file, if the caller has read it
};
// The flags of all commands that read a job file, and what they say.
std::vector<Flag> with_file_flags(std::vector<Flag> others);
JobFileOptions file_options(const Call& call);

struct ReadJob : core::jobspec::JobFile {
  core::model::JobSubmission submission;          // the file as it was written
  std::size_t columns = 0;                        // its warnings are wrapped to this width; 0: unlimited
  core::model::AttachmentContents attached = {};  // to be sent with the job: cli/common/attachments.h
};
// Errors are written for the user: which file is missing, or where the mistake is.
core::Result<ReadJob> read_job(const std::string& path, const JobFileOptions& options, Style style);
// Reads the file that the command's first word names: a job file, or a format that a feature adds.
core::Result<ReadJob> read_job_argument(Call& call, JobFilePurpose purpose, Style style);
// Warnings about settings in the file that have no effect, as one text; empty if there are none.
std::string warning_text(const ReadJob& file);
// The same, combined with the warnings in the servers' response. Servers see only the job, not the file.
std::string warning_text(const ReadJob& file, core::json::Value answer);
// The whole file, or standard input for "-".
core::Result<std::string> read_file(const std::string& path);
// Creates a file; by default its user and group can read it. An existing file is kept, and `what` names it in
// the error: "Job 'web.nomad' already exists".
core::Status create_file(const std::string& path, std::string_view text, const std::string& what,
                         mode_t mode = 0660);
// Atomically replaces the text of an existing file, and keeps its mode.
core::Status replace_file(const std::string& path, const std::string& text);

}  // namespace cli
