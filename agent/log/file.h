// SPDX-License-Identifier: MPL-2.0
// The log file. When it gets too large or too old, it is renamed and a new one begins. So the newest
// lines are always in the configured file. Older files are next to it, named after the time of
// renaming: "nomad-<ns>.log".
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "core/base/time.h"

namespace agent {

// Where the log is written if `log_file` has this value.
std::string log_file_path(const std::string& setting);

class LogFile {
 public:
  struct Options {
    std::string path;               // a directory, or a path that ends with "/", gets a "nomad.log"
    std::int64_t bytes_max = 0;     // 0: no limit
    core::Duration age_max{};       // 0: none
    std::int64_t archives_max = 0;  // 0: all are kept; below 0: none
  };
  // Creates missing directories. The error names the file.
  static core::Result<std::unique_ptr<LogFile>> open(Options options, core::WallTime now);
  ~LogFile();
  LogFile(const LogFile&) = delete;

  // Adds a line. If it cannot be written it is lost. Only the first error of a series is returned.
  core::Status write(std::string_view line, core::WallTime now);

 private:
  LogFile(Options options, core::WallTime now);
  core::Status begin(core::WallTime now);
  core::Status rotate(core::WallTime now);
  void remove_old_archives() const;
  bool is_full(std::size_t more, core::WallTime now) const;
  bool moved_away(core::WallTime now);

  Options options_;
  std::string directory_, stem_, extension_;
  int file_ = -1;
  std::int64_t size_ = 0;
  core::WallTime begun_, looked_;
  bool failing_ = false;
};

}  // namespace agent
