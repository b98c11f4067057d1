// SPDX-License-Identifier: MPL-2.0
#include "cli/common/log_stream.h"

#include "cli/text/plain_text.h"

namespace cli {

core::Status stream_job_logs(const Api& api, const std::string& job, Api::Parameters parameters,
                             const std::function<bool(const core::logs::Line&)>& take) {
  std::string unread;
  core::Status decoded = core::ok_status();
  TRY(api.stream("/v1/job/" + path_id(job) + "/logs", std::move(parameters), [&](std::string_view bytes) {
    std::string_view rest = unread += bytes;
    for (auto end = rest.find('\n'); end != rest.npos; rest.remove_prefix(end + 1), end = rest.find('\n')) {
      const auto line = core::from_json<core::logs::Line>(rest.substr(0, end));
      if (!line.ok()) decoded = line.error();
      if (!line.ok() || !take(*line)) return false;
    }
    unread = std::string(rest);
    return true;
  }));
  return decoded;
}

std::string instance_of(const core::logs::Line& line, const std::string& job) {
  std::string_view name = line.name;
  if (name.starts_with(job) && name.size() > job.size()) name.remove_prefix(job.size() + 1);
  return plain_word(std::string(name) + (line.task.empty() ? "" : "/" + line.task) + " " +
                    line.alloc.substr(0, 8));
}

}  // namespace cli
