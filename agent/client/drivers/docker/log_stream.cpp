// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/log_stream.h"

#include <algorithm>
#include <utility>

namespace agent::client::docker {
namespace {

constexpr core::Duration kAgain = std::chrono::seconds(1);
// The engine may store a line of one stream after a newer line of the other.
constexpr core::Duration kReadBack = std::chrono::seconds(1);
constexpr std::size_t kUnwrittenMax = 4 << 20, kUnwrittenFine = 1 << 20;

std::string seconds_text(core::WallTime at) {
  const auto nanoseconds = std::to_string(1'000'000'000 + at.ns % 1'000'000'000).substr(1);
  return std::to_string(at.ns / 1'000'000'000) + "." + nanoseconds;
}

}  // namespace

LogStream::LogStream(net::uv::Loop& loop, Engine& engine, net::uv::Worker& files, Options options,
                     core::Logger logger)
    : loop_(loop), engine_(engine), worker_(files), options_(std::move(options)), log_(std::move(logger)) {
  open();
}

LogStream::~LogStream() {
  if (call_) engine_.cancel(*call_);
}

void LogStream::open() {
  const auto opened = [this](core::Result<std::shared_ptr<LogFiles>> files) {
    if (!files.ok()) {
      LOG(log_, warn, "cannot store a task's output", {"task", options_.task}, {"error", files.error()});
      if (options_.on_attached) options_.on_attached(files.error());
      return end();
    }
    files_ = std::move(*files);
    since_ = files_->since();
    options_.on_attached ? attach() : connect();
  };
  const auto submitted = worker_.submit(
      [options = options_]() -> core::Result<std::shared_ptr<LogFiles>> {
        TRY(auto files, LogFiles::open(options.directory, options.task, options.limits, options.terminal,
                                       options.goes_on, options.control_dir));
        return std::make_shared<LogFiles>(std::move(files));
      },
      lifetime_.guard(opened));
  if (submitted.ok()) return;
  retry_.emplace(loop_, [this] { open(); });
  retry_->arm(loop_.now() + kAgain);
}

void LogStream::connect() {
  last_read_ = done_ != nullptr;
  auto target = "/containers/" + options_.container + "/logs?follow=1&stdout=1&stderr=1&timestamps=1";
  // Only the engine can tell the runs apart: Podman sends times in whole seconds.
  if (const auto since = since_ ? std::max(*since_ + -kReadBack, options_.after) : options_.after;
      since.set())
    target += "&since=" + seconds_text(since);
  call_ = engine_.stream(
      {.target = std::move(target), .timeout = {}}, [this](core::ByteView piece) { on_piece(piece); },
      [this](const core::Result<core::Bytes>& end) {
        on_end(end.ok() ? core::ok_status() : core::Status(end.error()));
      });
}

void LogStream::attach() {
  attaching_ =
      engine_.talk({.method = net::http::Method::post,
                    .target = "/containers/" + options_.container + "/attach?stream=1&stdout=1&stderr=1"},
                   [this](core::Result<net::http::Switched> begun) {
                     options_.on_attached(begun.ok() ? core::ok_status() : core::Status(begun.error()));
                     if (!begun.ok()) return end();
                     attached_.emplace(std::move(begun->stream));
                     attached_->read([this](core::ByteView piece) { on_piece(piece); },
                                     [this](const core::Status&) { on_end(core::ok_status()); });
                     if (!begun->leftover.empty()) on_piece(begun->leftover);
                   });
}

void LogStream::set_paused(bool paused) {
  if (paused == paused_ || (!call_ && !attached_)) return;
  paused_ = paused;
  if (attached_) return paused ? attached_->pause() : attached_->resume();
  paused ? engine_.pause(*call_) : engine_.resume(*call_);
}

void LogStream::on_piece(core::ByteView piece) {
  progressed_ = true;
  unwritten_ += piece.size();
  const auto size = piece.size();
  const auto written = [this, size](const core::Result<std::optional<core::WallTime>>& since) {
    since_ = since.ok() ? *since : since_;
    unwritten_ -= size;
    if (unwritten_ <= kUnwrittenFine) set_paused(false);
  };
  const auto submitted = worker_.submit(
      [files = files_, bytes = core::Bytes(piece), attached = attached_.has_value(),
       now = loop_.wall()]() -> core::Result<std::optional<core::WallTime>> {
        attached ? files->take_attached(bytes, now) : files->take(bytes);
        return files->since();
      },
      lifetime_.guard(written));
  if (!submitted.ok()) unwritten_ -= size;  // lost, as with a full disk
  if (unwritten_ >= kUnwrittenMax) set_paused(true);
}

// The stream ends when the container ends, and when the engine is shut down.
void LogStream::on_end(const core::Status& status) {
  call_.reset();
  paused_ = false;
  if (!status.ok() && status.error().code != core::Errc::unavailable) {
    LOG(log_, warn, "cannot read a task's output from the engine", {"task", options_.task},
        {"error", status.error()});
    return end();
  }
  // Waits until the worker has written everything that arrived.
  const auto submitted = worker_.submit(
      [files = files_, complete = status.ok()]() -> core::Status {
        files->begin_again(complete);
        return core::ok_status();
      },
      lifetime_.guard([this](const core::Status&) {
        if (over_ || call_) return;
        if (attached_) return end();
        if (done_) return last_read_ ? end() : connect();
        retry_.emplace(loop_, [this] { connect(); });
        retry_->arm(loop_.now() + kAgain);
      }));
  if (!submitted.ok()) end();
}

void LogStream::end() {
  over_ = true;
  if (done_) std::exchange(done_, {})();
}

// Reads once more: the engine may end a stream at the exit before it has stored the last output.
void LogStream::finish(std::function<void()> done) {
  done_ = std::move(done);
  if (over_) return end();
  if (!files_ || call_ || attaching_ || unwritten_ > 0) return;  // still being written
  retry_.reset();
  connect();
}

}  // namespace agent::client::docker
