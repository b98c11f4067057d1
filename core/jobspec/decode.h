// SPDX-License-Identifier: MPL-2.0
// Parses a job file to a model::Job: HCL2 as Nomad 1.1 reads it, HCL1, either of them as JSON, or the API's
// own JSON ({"Job": {...}}). The job is returned as written: model::canonicalize sets defaults, and
// model::validate finds what the cluster would refuse.
//
// Every error is "file:line,col-col: summary; detail" with the source line under it.
#pragma once

#include "core/hcl/variables.h"
#include "core/jobspec/attachment_source.h"
#include "core/jobspec/config_places.h"
#include "core/model/job/job.h"

namespace core::jobspec {

struct Options {
  bool hcl1 = false;  // values are literals, without variables, functions and templates
  Inputs inputs;
  Outside outside;
};

struct JobFile {
  model::Job job;
  std::vector<std::string> warnings;  // about keys without effect; model::warnings has more
  Source source = {};
  ConfigPlaces configs = {};
  std::vector<AttachmentSource> attachments = {};

  // Formats an error about an option in a task's `config` block like all other errors of the file. If the
  // option is not written there, the place is the block's. `group` is an index.
  std::string config_error(std::size_t group, const std::string& task, const std::string& option,
                           const std::string& words) const;
};

Result<JobFile> parse_job_file(std::string_view text, std::string_view filename, const Options& options = {});
// Returns only the job.
Result<model::Job> parse_job(std::string_view text, std::string_view filename, const Options& options = {});

// The keys and blocks that the decoders read, by path: "job.NAME.group.NAME.count". NAME stands for a label.
struct Schema {
  Survey keys, blocks;
};
Schema job_file_schema();

}  // namespace core::jobspec
