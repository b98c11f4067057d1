// SPDX-License-Identifier: MPL-2.0
// Parses the output stream of a container. It consists of frames: an 8-byte header (first byte 1 for stdout,
// 2 for stderr; the last four bytes are the length, big-endian) and a payload that starts with a time. With a
// terminal there are no headers, only lines. Output of exec commands has the same format, without times.
#pragma once

#include <cstdint>
#include <functional>

#include "core/base/bytes.h"
#include "core/base/time.h"

namespace agent::client::docker {

class LogFrames {
 public:
  struct Piece {
    bool is_stderr = false;
    core::WallTime at;  // not set if the output has no times
    core::ByteView text;
  };
  explicit LogFrames(bool terminal, bool timed = true) : terminal_(terminal), timed_(timed) {}

  // Calls `take` for every complete piece. The text is valid only during the call.
  void feed(core::ByteView bytes, const std::function<void(const Piece&)>& take);
  // The stream has ended: calls `take` for a terminal's last line if that has no newline.
  void finish(const std::function<void(const Piece&)>& take);

 private:
  std::size_t next(core::ByteView rest, const std::function<void(const Piece&)>& take) const;

  bool terminal_, timed_;
  core::Bytes unread_;
};

}  // namespace agent::client::docker
