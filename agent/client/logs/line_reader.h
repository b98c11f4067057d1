// SPDX-License-Identifier: MPL-2.0
// Reads one stream of one task as dated lines. For a worker thread.
#pragma once

#include "agent/client/alloc_dir/task_log.h"
#include "core/logs/marks.h"
#include "core/logs/selection.h"

namespace agent::client {

class LineReader {
 public:
  // `pattern` has the members that all lines of the stream share.
  LineReader(AllocDir dir, core::logs::Line pattern);
  LineReader(const LineReader&) = delete;  // log_ refers to dir_

  struct Piece {
    std::vector<core::logs::Line> lines;  // those that are wanted
    std::size_t bytes = 0;                // the bytes that were read for these lines
    bool end = false;
    bool failed = false;  // there is no log, or it cannot be read
    // From where to where output was deleted before it could be read.
    std::optional<std::pair<core::logs::Position, core::logs::Position>> skipped = {};
  };
  // `last`: nothing more will be read after the end, so a line without a newline is complete.
  Piece read(const core::logs::Selection& wanted, bool last);

  // Of the first byte that is in no line yet.
  core::logs::Position position() const;
  void resume_at(core::logs::Position position);
  // Moves on to the oldest file that exists. Returns from where, if output was deleted before it was read.
  std::optional<core::logs::Position> skip_deleted();

 private:
  void seek_tail(const core::logs::Selection& wanted);
  bool seek(const core::logs::Selection& wanted);
  std::string path_of(std::uint64_t file) const;
  void load_marks();
  core::WallTime time_at(core::logs::Position position);
  void add_line(const core::logs::Selection& wanted, Piece& out);

  AllocDir dir_;
  core::logs::Line pattern_;
  TaskLog log_;
  std::optional<LogPosition> position_;
  std::vector<core::logs::Mark> marks_;  // from the line that is being read on
  std::optional<std::pair<std::uint64_t, core::WallTime>> file_time_;
  std::string line_;
  core::logs::Position line_start_;
  std::uint64_t to_skip_ = 0;  // lines
  core::logs::ContextLines context_;
  bool past_ = false;  // a line after `until` has come
};

}  // namespace agent::client
