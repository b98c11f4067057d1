// SPDX-License-Identifier: MPL-2.0
#include "agent/client/logs/line_reader.h"

#include <algorithm>

#include "agent/client/executor/log_times.h"
#include "agent/client/posix.h"
#include "core/base/limits.h"
#include "core/base/text/utf8.h"

namespace agent::client {
namespace {

constexpr std::size_t kLogPieceBytes = 8 << 10;

const char* type_of(const core::logs::Line& line) { return line.is_stderr ? "stderr" : "stdout"; }

}  // namespace

LineReader::LineReader(AllocDir dir, core::logs::Line pattern)
    : dir_(std::move(dir)), pattern_(std::move(pattern)), log_(dir_, pattern_.task, type_of(pattern_)) {}

std::string LineReader::path_of(std::uint64_t file) const {
  return "alloc/logs/" + pattern_.task + "." + type_of(pattern_) + "." + std::to_string(file);
}

void LineReader::load_marks() {
  const auto file =
      posix::read_file(dir_.dirs_of(pattern_.task).control + "/" + log_times_name(type_of(pattern_)));
  marks_ = core::logs::decode_marks(file.ok() ? *file : "");
  if (const auto* first = core::logs::mark_at(marks_, line_start_))
    marks_ = {marks_.begin() + (first - marks_.data()), marks_.end()};
}

// Output that an earlier release has stored has no marks; the time of its file is the latest it can have.
core::WallTime LineReader::time_at(core::logs::Position position) {
  if (const auto* mark = core::logs::mark_at(marks_, position)) return mark->time;
  if (!file_time_ || file_time_->first != position.file) {
    const auto info = dir_.stat(path_of(position.file));
    file_time_.emplace(position.file, info.ok() ? info->modified : core::WallTime{});
  }
  return marks_.empty() ? file_time_->second : std::min(file_time_->second, marks_.front().time);
}

// REQUIRES: position_ is the start of the log.
void LineReader::seek_tail(const core::logs::Selection& wanted) {
  const auto first = position();
  LogPosition end{UINT64_MAX, 0};
  if (wanted.until.set()) {
    load_marks();
    const auto late =
        std::ranges::find_if(marks_, [&](const core::logs::Mark& mark) { return wanted.is_past(mark.time); });
    if (late != marks_.end()) end = {late->from.file, late->from.offset};
  }
  const auto start = log_.before(
      end,
      std::clamp(std::min(*wanted.tail, core::limits::kLogTailBytesMax) * core::limits::kLogTailLineBytes,
                 core::limits::kLogTailBytesMin, core::limits::kLogTailBytesMax));
  if (start.ok()) position_ = *start;
  std::uint64_t lines = 0;
  for (auto [at, left] = std::pair(*position_, 2 * core::limits::kLogTailBytesMax); left > 0;) {
    auto piece = log_.read(at, core::limits::kLogTailBytesMin);
    if (!piece.ok() || at.index > end.index) break;
    const auto beyond = at.index == end.index && at.offset > end.offset ? at.offset - end.offset : 0;
    piece->bytes.resize(piece->bytes.size() - std::min<std::size_t>(beyond, piece->bytes.size()));
    lines += static_cast<std::uint64_t>(std::ranges::count(piece->bytes, '\n'));
    left = piece->end || beyond > 0 ? 0 : left - std::min<std::uint64_t>(left, piece->bytes.size());
  }
  to_skip_ = std::max<std::uint64_t>(lines - std::min(lines, *wanted.tail), first < position() ? 1 : 0);
}

// Returns false if the task has no log yet.
bool LineReader::seek(const core::logs::Selection& wanted) {
  const auto first = log_.from_start(0);
  if (!first.ok()) return false;
  position_ = *first;
  if (wanted.tail) seek_tail(wanted);
  if (wanted.tail) return true;
  if (!wanted.since.set()) return true;
  load_marks();
  // Reading starts at the last mark that is too old. Its lines are dropped, so the first line shown is whole.
  const auto next =
      std::ranges::find_if(marks_, [&](const core::logs::Mark& mark) { return mark.time >= wanted.since; });
  if (next != marks_.begin() && position() < std::prev(next)->from)
    position_ = {std::prev(next)->from.file, std::prev(next)->from.offset};
  return true;
}

void LineReader::add_line(const core::logs::Selection& wanted, Piece& out) {
  auto text = std::exchange(line_, {});
  if (to_skip_ > 0) {
    --to_skip_;
    return;
  }
  const auto time = time_at(line_start_);
  if (text.ends_with('\r')) text.pop_back();
  past_ = past_ || wanted.is_past(time);
  if (time < wanted.since || past_) return;
  const bool matches = !wanted.matches || wanted.matches(text);
  if (!matches && wanted.before == 0 && wanted.after == 0) return;
  auto line = pattern_;
  line.time = {time};
  line.text = core::utf8::repaired(text);
  context_.add(wanted, std::move(line), matches, out.lines);
}

LineReader::Piece LineReader::read(const core::logs::Selection& wanted, bool last) {
  Piece out{.lines = {}, .bytes = 0, .end = true, .failed = true};
  if (!position_ && !seek(wanted)) return out;
  const auto from = position();
  const auto file = position_->index;
  const auto piece = log_.read(*position_, kLogPieceBytes);
  if (position_->index > file && (position_->index > file + 1 || !dir_.stat(path_of(file)).ok())) {
    out.skipped.emplace(from, core::logs::Position{position_->index, 0});
    line_.clear();
  }
  std::string_view rest = piece.ok() ? std::string_view(piece->bytes) : "";
  out.bytes = rest.size();
  out.failed = !piece.ok();
  out.end = !piece.ok() || piece->end;
  const core::logs::Position end{position_->index, position_->offset};
  if (!rest.empty() && (marks_.empty() || marks_.back().from < end)) load_marks();
  while (!rest.empty()) {
    if (line_.empty()) line_start_ = {end.file, end.offset - rest.size()};
    const auto newline = rest.find('\n');
    line_ += rest.substr(0, newline);
    rest.remove_prefix(newline == rest.npos ? rest.size() : newline + 1);
    if (newline != rest.npos || line_.size() >= core::limits::kLogLineBytesMax) add_line(wanted, out);
  }
  if (out.end && last && !line_.empty()) add_line(wanted, out);
  out.end = out.end || past_;
  return out;
}

core::logs::Position LineReader::position() const {
  if (!line_.empty()) return line_start_;
  return position_ ? core::logs::Position{position_->index, position_->offset} : core::logs::Position{};
}

void LineReader::resume_at(core::logs::Position position) {
  position_ = {position.file, position.offset};
  line_start_ = position;
  line_.clear();
}

std::optional<core::logs::Position> LineReader::skip_deleted() {
  const auto first = log_.from_start(0);
  const auto from = position();
  if (!first.ok() || first->index <= (position_ ? position_->index : 0)) return std::nullopt;
  resume_at({first->index, 0});
  return from;
}

}  // namespace agent::client
