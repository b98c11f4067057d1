// SPDX-License-Identifier: MPL-2.0
// Writes the marks (core/logs/marks.h) of one stream of a task into its control directory. They only date
// lines, so errors are ignored.
#pragma once

#include "agent/client/posix.h"
#include "core/logs/marks.h"

namespace agent::client {

// `type`: "stdout" or "stderr".
inline std::string log_times_name(std::string_view type) { return std::string(type) + ".times"; }

class LogTimes {
 public:
  LogTimes() = default;  // writes nothing
  LogTimes(std::string control_dir, std::string_view type)
      : control_dir_(std::move(control_dir)), name_(log_times_name(type)) {}

  // Call before output is written at this position.
  void note(core::logs::Position position, core::WallTime now);

 private:
  void rewrite(core::logs::Position position);

  std::string control_dir_, name_;
  posix::Descriptor file_{-1};
  std::size_t count_ = 0;
  core::WallTime last_;
};

}  // namespace agent::client
