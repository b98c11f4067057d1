// SPDX-License-Identifier: MPL-2.0
// Reads a task's output as one text. It is stored in numbered files, and the oldest are deleted. Offsets
// count from the first byte that still exists.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "agent/client/alloc_dir/alloc_dir.h"

namespace agent::client {

struct LogPiece {
  core::Bytes bytes;
  std::string file;          // "alloc/logs/web.stdout.3"
  std::uint64_t offset = 0;  // offset in that file after these bytes
  bool end = false;          // no more output yet
};

// The position of a reader. If its file was deleted, reading continues with the oldest one that exists.
struct LogPosition {
  std::uint64_t index = 0;   // number of the file
  std::uint64_t offset = 0;  // offset in the file
};

class TaskLog {
 public:
  // `type`: "stdout" or "stderr".
  TaskLog(const AllocDir& dir, std::string task, std::string type);

  // `offset` bytes after the start, or before the end. Errc::not_found if the log does not exist (yet).
  core::Result<LogPosition> from_start(std::uint64_t offset) const;
  core::Result<LogPosition> from_end(std::uint64_t offset) const { return before({UINT64_MAX, 0}, offset); }
  core::Result<LogPosition> before(LogPosition end, std::uint64_t offset) const;
  // Returns what follows `position` and advances it: at most `size_max` bytes from one file. An empty piece
  // with `end` set means that there is no more output yet.
  core::Result<LogPiece> read(LogPosition& position, std::size_t size_max) const;

  struct File {
    std::uint64_t index = 0;
    std::uint64_t size = 0;
  };
  core::Result<std::vector<File>> files() const;  // the oldest first

 private:
  std::string path_of(std::uint64_t index) const;

  const AllocDir& dir_;
  std::string prefix_;  // "web.stdout."
};

}  // namespace agent::client
