// SPDX-License-Identifier: MPL-2.0
// Writes a task's stdout or stderr from a pipe to numbered files: <name>.0, <name>.1, ... When a file is full
// the next number begins, at the end of a line if there is one within 32 KiB; the oldest files are deleted.
// If the disk is full, output is lost, but the task never blocks.
//
// The task can write to the directory too. So only regular files that we created are written to, whatever the
// task puts there under the same name.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "agent/client/executor/log_times.h"
#include "agent/client/posix.h"
#include "core/base/time.h"

namespace agent::client {

class RotatingLog {
 public:
  struct Limits {
    std::uint64_t file_bytes = 10 << 20;
    std::uint32_t files = 10;
  };

  // Continues with the newest existing file.
  RotatingLog(posix::Descriptor directory, std::string name, Limits limits, LogTimes times = {});

  enum class State { open, ended };
  // Moves the pipe's current content, at most a megabyte, without blocking. `ended`: all writers have closed
  // the pipe.
  State drain(int pipe);
  // Appends output from memory.
  void append(const char* bytes, std::size_t size);
  // What is appended next was written at this time. drain() reads the clock itself.
  void date(core::WallTime at) { times_.note({index_, size_}, at); }

  // The time of the newest output in the files, as last set by set_time(); empty if there is no output. It is
  // stored as the file's modification time, so it is still right after the writer was killed.
  std::optional<core::WallTime> time() const;
  void set_time(core::WallTime at);

 private:
  void open_file();
  bool try_open(std::uint64_t index);
  void rotate();
  void purge();
  std::int64_t move_pages(int pipe, std::uint64_t room);
  std::int64_t copy(int pipe);
  void write(const char* bytes, std::size_t size);

  posix::Descriptor directory_;
  std::string name_;
  Limits limits_;
  LogTimes times_;
  posix::Descriptor file_{-1};
  std::uint64_t index_ = 0;
  std::uint64_t size_ = 0;
  bool can_splice_ = true;
};

}  // namespace agent::client
