// SPDX-License-Identifier: MPL-2.0
#include "agent/http/logs/line_reader.h"

#include <algorithm>

#include "agent/client/executor/log_times.h"
#include "core/base/limits.h"
#include "core/base/text/utf8.h"

namespace agent::http {
namespace {

namespace logs = core::logs;

constexpr std::size_t kLogPieceBytes = 8 << 10;

const char* type_of(const logs::Line& line) { return line.is_stderr ? "stderr" : "stdout"; }

}  // namespace

LineReader::LineReader(client::AllocDir dir, logs::Line pattern)
    : dir_(std::move(dir)), pattern_(std::move(pattern)), log_(dir_, pattern_.task, type_of(pattern_)) {}

void LineReader::load_marks() {
  const auto file = client::posix::read_file(dir_.dirs_of(pattern_.task).control + "/" +
                                             client::log_times_name(type_of(pattern_)));
  marks_ = logs::decode_marks(file.ok() ? *file : "");
  if (const auto* first = logs::mark_at(marks_, line_start_))
    marks_ = {marks_.begin() + (first - marks_.data()), marks_.end()};
}

// Output that an earlier release has stored has no marks; the time of its file is the latest it can have.
core::WallTime LineReader::time_at(logs::Position position) {
  if (const auto* mark = logs::mark_at(marks_, position)) return mark->time;
  if (!file_time_ || file_time_->first != position.file) {
    const auto info = dir_.stat("alloc/logs/" + pattern_.task + "." + type_of(pattern_) + "." +
                                std::to_string(position.file));
    file_time_.emplace(position.file, info.ok() ? info->modified : core::WallTime{});
  }
  return marks_.empty() ? file_time_->second : std::min(file_time_->second, marks_.front().time);
}

// Returns false if the task has no log yet.
bool LineReader::seek(const LogRequest& request) {
  const auto first = log_.from_start(0);
  if (!first.ok()) return false;
  position_ = *first;
  const auto is_before = [](const client::LogPosition& a, logs::Position b) {
    return logs::Position{a.index, a.offset} < b;
  };
  if (request.tail) {
    const auto start = log_.from_end(
        std::clamp(std::min(*request.tail, core::limits::kLogTailBytesMax) * core::limits::kLogTailLineBytes,
                   core::limits::kLogTailBytesMin, core::limits::kLogTailBytesMax));
    if (start.ok()) position_ = *start;
    std::uint64_t lines = 0;
    for (auto [at, left] = std::pair(*position_, 2 * core::limits::kLogTailBytesMax); left > 0;) {
      const auto piece = log_.read(at, core::limits::kLogTailBytesMin);
      if (!piece.ok()) break;
      lines += static_cast<std::uint64_t>(std::ranges::count(piece->bytes, '\n'));
      left = piece->end ? 0 : left - std::min<std::uint64_t>(left, piece->bytes.size());
    }
    const bool within_line = is_before(*first, {position_->index, position_->offset});
    to_skip_ = std::max<std::uint64_t>(lines - std::min(lines, *request.tail), within_line ? 1 : 0);
    return true;
  }
  if (!request.since.set()) return true;
  load_marks();
  // Reading starts at the last mark that is too old. Its lines are dropped, so the first line shown is whole.
  const auto wanted =
      std::ranges::find_if(marks_, [&](const logs::Mark& mark) { return mark.time >= request.since; });
  if (wanted != marks_.begin() && is_before(*position_, std::prev(wanted)->from))
    position_ = {std::prev(wanted)->from.file, std::prev(wanted)->from.offset};
  return true;
}

void LineReader::add_line(const LogRequest& request, Piece& out) {
  auto text = std::exchange(line_, {});
  if (to_skip_ > 0) {
    --to_skip_;
    return;
  }
  const auto time = time_at(line_start_);
  if (text.ends_with('\r')) text.pop_back();
  if (time < request.since || (request.grep && !request.grep->search(text))) return;
  auto& line = out.lines.emplace_back(pattern_);
  line.time = {time};
  line.text = core::utf8::repaired(text);
}

LineReader::Piece LineReader::read(const LogRequest& request, bool last) {
  Piece out{.lines = {}, .bytes = 0, .end = true};
  if (!position_ && !seek(request)) return out;
  const auto piece = log_.read(*position_, kLogPieceBytes);
  std::string_view rest = piece.ok() ? std::string_view(piece->bytes) : "";
  out.bytes = rest.size();
  out.end = !piece.ok() || piece->end;
  const logs::Position end{position_->index, position_->offset};
  if (!rest.empty() && (marks_.empty() || marks_.back().from < end)) load_marks();
  while (!rest.empty()) {
    if (line_.empty()) line_start_ = {end.file, end.offset - rest.size()};
    const auto newline = rest.find('\n');
    line_ += rest.substr(0, newline);
    rest.remove_prefix(newline == rest.npos ? rest.size() : newline + 1);
    if (newline != rest.npos || line_.size() >= core::limits::kLogLineBytesMax) add_line(request, out);
  }
  if (out.end && last && !line_.empty()) add_line(request, out);
  return out;
}

}  // namespace agent::http
