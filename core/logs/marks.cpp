// SPDX-License-Identifier: MPL-2.0
#include "core/logs/marks.h"

#include <algorithm>

#include "core/base/binary.h"

namespace core::logs {

std::uint64_t bytes_between(Position from, Position to, std::uint64_t file_bytes) {
  if (to <= from) return 0;
  if (to.file == from.file) return to.offset - from.offset;
  return (to.file - from.file) * file_bytes - std::min(from.offset, file_bytes) + to.offset;
}

Bytes encode_mark(const Mark& mark) {
  Writer w;
  w.u64(mark.from.file);
  w.u64(mark.from.offset);
  w.i64(mark.time.ns);
  return Bytes(w.bytes());
}

std::vector<Mark> decode_marks(ByteView file) {
  std::vector<Mark> out;
  if (!file.starts_with(kMarksMagic)) return out;
  Reader r(file.substr(kMarkBytes));
  while (r.remaining() >= kMarkBytes) {
    const Mark mark{{r.u64().value(), r.u64().value()}, {r.i64().value()}};
    if (mark.time.ns <= 0 || (!out.empty() && mark.from < out.back().from)) break;
    out.push_back(mark);
  }
  return out;
}

std::vector<Mark> thinned(const std::vector<Mark>& marks) {
  std::vector<Mark> out;
  for (const auto& mark : marks) {
    // A clock that was set back leaves marks in the future, which count as the newest.
    const auto age = std::max(marks.back().time - mark.time, Duration::zero());
    if (out.empty() || std::chrono::abs(mark.time - out.back().time) >= age / 64) out.push_back(mark);
  }
  if (out.size() >= kMarksMax / 2)
    out.erase(out.begin(), out.end() - static_cast<std::ptrdiff_t>(kMarksMax / 2 - 1));
  return out;
}

const Mark* mark_at(const std::vector<Mark>& marks, Position position) {
  const auto after = std::ranges::upper_bound(marks, position, {}, &Mark::from);
  return after == marks.begin() ? nullptr : &*std::prev(after);
}

}  // namespace core::logs
