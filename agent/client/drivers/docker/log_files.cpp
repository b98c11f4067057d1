// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/log_files.h"

#include <algorithm>

namespace agent::client::docker {

core::Result<LogFiles> LogFiles::open(const paths::Place& directory, const std::string& task,
                                      RotatingLog::Limits limits, bool terminal, bool goes_on,
                                      const std::string& control_dir) {
  TRY(auto for_out, paths::find_directory(directory));
  TRY(auto for_err, paths::find_directory(directory));
  One out{RotatingLog(std::move(for_out), task + ".stdout", limits, LogTimes(control_dir, "stdout"))};
  One err{RotatingLog(std::move(for_err), task + ".stderr", limits, LogTimes(control_dir, "stderr"))};
  const auto written = std::max(out.log.time(), err.log.time());  // later output was not written
  LogFiles files(std::move(out), std::move(err), terminal);
  if (!goes_on || !written) return files;
  files.written_ = written;
  for (auto* one : {&files.out_, &files.err_}) one->written = one->skipped_until = *written;
  return files;
}

void LogFiles::take(core::ByteView bytes) {
  frames_.feed(bytes, [this](const LogFrames::Piece& piece) { add(piece); });
  flush(out_);
  flush(err_);
}

void LogFiles::take_attached(core::ByteView bytes, core::WallTime now) {
  out_.skipped_until = err_.skipped_until = {};  // nothing comes twice
  if (terminal_)
    add({false, now, bytes});
  else
    attached_.feed(bytes, [&](const LogFrames::Piece& piece) { add({piece.is_stderr, now, piece.text}); });
  flush(out_);
  flush(err_);
}

void LogFiles::add(const LogFrames::Piece& piece) {
  auto& one = piece.is_stderr ? err_ : out_;
  if (piece.at.set() && piece.at <= one.skipped_until) return;
  if (piece.at.set() && piece.at - one.dated >= core::logs::kMarkInterval) {
    flush(one);
    one.log.date(one.dated = piece.at);
  }
  one.waiting += piece.text;
  if (!piece.at.set()) return;
  one.written = piece.at;
  written_ = std::max(out_.written, err_.written);
}

void LogFiles::flush(One& one) {
  if (one.waiting.empty()) return;
  one.log.append(one.waiting.data(), one.waiting.size());
  if (written_) one.log.set_time(*written_);
  one.waiting.clear();
}

void LogFiles::begin_again(bool complete) {
  if (complete) frames_.finish([this](const LogFrames::Piece& piece) { add(piece); });
  flush(out_);
  frames_ = LogFrames(terminal_);
  for (auto* one : {&out_, &err_}) one->skipped_until = one->written;
}

}  // namespace agent::client::docker
