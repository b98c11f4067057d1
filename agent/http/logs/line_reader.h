// SPDX-License-Identifier: MPL-2.0
// Reads one stream of one task as dated lines. For a worker thread.
#pragma once

#include "agent/client/alloc_dir/task_log.h"
#include "agent/http/logs/log_request.h"
#include "core/logs/marks.h"

namespace agent::http {

class LineReader {
 public:
  // `pattern` has the members that all lines of the stream share.
  LineReader(client::AllocDir dir, core::logs::Line pattern);
  LineReader(const LineReader&) = delete;  // log_ refers to dir_

  struct Piece {
    std::vector<core::logs::Line> lines;  // those that the request wants
    std::size_t bytes = 0;                // the bytes that were read for these lines
    bool end = false;
  };
  // `last`: nothing more will be read after the end, so a line without a newline is complete.
  Piece read(const LogRequest& request, bool last);

 private:
  bool seek(const LogRequest& request);
  void load_marks();
  core::WallTime time_at(core::logs::Position position);
  void add_line(const LogRequest& request, Piece& out);

  client::AllocDir dir_;
  core::logs::Line pattern_;
  client::TaskLog log_;
  std::optional<client::LogPosition> position_;
  std::vector<core::logs::Mark> marks_;  // from the line that is being read on
  std::optional<std::pair<std::uint64_t, core::WallTime>> file_time_;
  std::string line_;
  core::logs::Position line_start_;
  std::uint64_t to_skip_ = 0;  // lines
};

}  // namespace agent::http
