// SPDX-License-Identifier: MPL-2.0
// The parameters of a request for the logs of a job.
#pragma once

#include "agent/http/api.h"
#include "core/logs/selection.h"

namespace agent::http {

struct LogRequest {
  core::model::JobKey job;
  bool follow = false, with_stdout = true, with_stderr = true;
  core::logs::Selection lines;   // of each stream of each task
  std::uint64_t from_index = 0;  // only allocations that were placed since
  std::string group, task;       // empty: all
  // The logs of allocations that their node has removed. By default they are left out when the last lines are
  // followed.
  enum class Kept { without, with, only } kept = Kept::with;
};

core::Result<LogRequest> log_request(const Call& call);
Response log_stream_head();
std::string encode_line(const core::logs::Line& line);

}  // namespace agent::http
