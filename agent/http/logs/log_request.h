// SPDX-License-Identifier: MPL-2.0
// The parameters of a request for the logs of a job.
#pragma once

#include "agent/http/api.h"
#include "core/logs/merge.h"
#include "core/sched/rules/regex.h"

namespace agent::http {

struct LogRequest {
  core::model::JobKey job;
  bool follow = false, with_stdout = true, with_stderr = true;
  core::WallTime since;               // not set: from the beginning
  std::optional<std::uint64_t> tail;  // the number of last lines of each stream of each task
  std::uint64_t from_index = 0;       // only allocations that were placed since
  std::string group, task;            // empty: all
  std::shared_ptr<const core::sched::Regex> grep;
};

core::Result<LogRequest> log_request(const Call& call);
Response log_stream_head();
std::string encode_line(const core::logs::Line& line);

}  // namespace agent::http
