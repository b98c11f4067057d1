// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/log_frames.h"

namespace agent::client::docker {
namespace {

constexpr std::size_t kHeadBytes = 8;
constexpr std::size_t kTerminalLineMax = 64 << 10;  // longer lines are passed on in pieces
constexpr std::size_t kTimeBytesMax = 40;

// Splits "2026-12-18T17:11:52.471250363Z text". If there is no time, everything is text.
LogFrames::Piece timed(bool is_stderr, core::ByteView text) {
  const auto space = text.substr(0, kTimeBytesMax).find(' ');
  if (space == core::ByteView::npos) return {is_stderr, {}, text};
  const auto at = core::parse_rfc3339(text.substr(0, space));
  if (!at.ok()) return {is_stderr, {}, text};
  return {is_stderr, *at, text.substr(space + 1)};
}

}  // namespace

void LogFrames::feed(core::ByteView bytes, const std::function<void(const Piece&)>& take) {
  unread_ += bytes;
  std::size_t used = 0;
  while (const auto more = next(core::ByteView(unread_).substr(used), take)) used += more;
  unread_.erase(0, used);
}

void LogFrames::finish(const std::function<void(const Piece&)>& take) {
  if (terminal_ && !unread_.empty()) take(timed(false, unread_));
  unread_.clear();
}

// Returns the number of bytes used; 0 if the piece is incomplete.
std::size_t LogFrames::next(core::ByteView rest, const std::function<void(const Piece&)>& take) const {
  if (terminal_) {
    const auto end = rest.find('\n');
    if (end == core::ByteView::npos && rest.size() < kTerminalLineMax) return 0;
    const auto size = end == core::ByteView::npos ? rest.size() : end + 1;
    take(timed(false, rest.substr(0, size)));
    return size;
  }
  if (rest.size() < kHeadBytes) return 0;
  std::size_t size = 0;
  for (std::size_t i = 4; i < kHeadBytes; ++i) size = size << 8 | static_cast<unsigned char>(rest[i]);
  if (rest.size() < kHeadBytes + size) return 0;
  const auto text = rest.substr(kHeadBytes, size);
  take(timed_ ? timed(rest[0] == 2, text) : Piece{rest[0] == 2, {}, text});
  return kHeadBytes + size;
}

}  // namespace agent::client::docker
