// SPDX-License-Identifier: MPL-2.0
// Writes the output that the engine returns to a task's log files. Used only on the thread of one worker.
#pragma once

#include "agent/client/driver.h"
#include "agent/client/drivers/docker/log_frames.h"
#include "agent/client/executor/rotating_log.h"

namespace agent::client::docker {

class LogFiles {
 public:
  // `goes_on`: the container existed before. Output that is already in the files is not written again.
  static core::Result<LogFiles> open(const paths::Place& directory, const std::string& task,
                                     RotatingLog::Limits limits, bool terminal, bool goes_on,
                                     const std::string& control_dir = {});

  void take(core::ByteView bytes);
  // Instead of take(), for an attached stream: that has no times.
  void take_attached(core::ByteView bytes, core::WallTime now);
  // The next output may repeat what is written.
  // `complete`: the stream was not cut off.
  void begin_again(bool complete = false);
  // The time of the newest output that is written; empty: nothing yet.
  std::optional<core::WallTime> since() const { return written_; }

 private:
  struct One {
    RotatingLog log;
    core::Bytes waiting = {};
    core::WallTime dated = {};
    // The engine dates each stream in a thread of its own, so only the times within a stream are in order.
    core::WallTime written = {}, skipped_until = {};
  };
  LogFiles(One out, One err, bool terminal)
      : out_(std::move(out)),
        err_(std::move(err)),
        terminal_(terminal),
        frames_(terminal),
        attached_(false, false) {}
  void add(const LogFrames::Piece& piece);
  void flush(One& one);

  One out_, err_;
  std::optional<core::WallTime> written_;
  bool terminal_;
  LogFrames frames_, attached_;
};

}  // namespace agent::client::docker
