// SPDX-License-Identifier: MPL-2.0
#include "agent/http/streaming/file_stream.h"

#include <algorithm>
#include <utility>

#include "core/base/backoff.h"

namespace agent::http {
namespace {

using namespace std::chrono_literals;

// How soon a following stream checks for more data: at first, and after a long time without any.
constexpr core::Duration kLookSoon = 100ms;
constexpr core::Duration kLookLate = 1s;
// Heartbeats tell clients that the stream is alive. The first is sent once all that was available has
// been sent.
constexpr core::Duration kHeartbeat = 1s;
constexpr std::string_view kHeartbeatFrame = "{}";

// Kept alive by the connection's on_gone until the stream is over, and by a running read.
class FileStream : public std::enable_shared_from_this<FileStream> {
 public:
  FileStream(const Call& call, net::uv::Loop& loop, net::uv::Worker& worker,
             std::unique_ptr<FileSource> source, StreamOptions options)
      : call_(call),
        loop_(loop),
        worker_(worker),
        source_(std::move(source)),
        options_(std::move(options)),
        timer_(loop, [this] { read(); }) {}

  void begin() {
    call_.responder().on_gone([self = shared_from_this()] {
      self->timer_.disarm();
      if (!self->reading_) self->close();
    });
    read();
  }

 private:
  void read() {
    reading_ = true;
    source_->prepare();
    const auto submitted = worker_.submit(
        [source = source_] { return source->read(); },
        [self = shared_from_this()](core::Result<Batch> batch) { self->on_batch(std::move(batch)); });
    if (!submitted.ok())
      on_batch(core::Error{core::Errc::busy,
                           "this agent is reading too many allocation files at once; try again later"});
  }

  void on_batch(core::Result<Batch> batch) {
    reading_ = false;
    if (!go_on(std::move(batch))) close();
  }

  // False: the stream is over.
  bool go_on(core::Result<Batch> batch) {
    if (options_.follow && call_.responder().gone()) return false;
    if (!batch.ok()) {
      started_ ? call_.responder().finish() : call_.fail(batch.error());
      return false;
    }
    if (!std::exchange(started_, true)) call_.start(std::move(options_.head));
    const bool room = send(*batch);
    if (batch->last || (batch->end && !options_.follow)) {
      call_.responder().finish();
      return false;
    }
    if (!room) {
      call_.responder().on_drained([this] { read(); });
      return !call_.responder().gone();
    }
    if (!batch->end) {
      read();
      return true;
    }
    if (!batch->frames.empty()) idle_.reset();
    timer_.arm(loop_.now() + idle_.next());
    return true;
  }

  // Closes the source on the worker: a saved snapshot has no name any more, so closing deletes it, which
  // takes time.
  void close() {
    static_cast<void>(worker_.submit([source = std::move(source_)] { return core::ok_status(); }, nullptr));
  }

  // False: the client has not taken all data yet.
  bool send(Batch& batch) {
    bool room = true;
    for (auto& frame : batch.frames) {
      if (options_.plain && frame.data.empty()) continue;
      room = call_.responder().write(options_.plain ? std::move(frame.data) : frame_json(frame));
    }
    const bool due = !beat_at_ ? batch.end : loop_.now() - *beat_at_ >= kHeartbeat;
    if (!options_.plain && options_.follow && due) {
      room = call_.responder().write(core::Bytes(kHeartbeatFrame));
      beat_at_ = loop_.now();
    }
    return room;
  }

  Call call_;
  net::uv::Loop& loop_;
  net::uv::Worker& worker_;
  std::shared_ptr<FileSource> source_;  // shared with the read under way
  StreamOptions options_;
  net::uv::Timer timer_;
  core::Backoff idle_{kLookSoon, kLookLate};
  std::optional<core::Instant> beat_at_;
  bool started_ = false;
  bool reading_ = false;
};

}  // namespace

void stream_file(const Call& call, net::uv::Loop& loop, net::uv::Worker& worker,
                 std::unique_ptr<FileSource> source, StreamOptions options) {
  std::make_shared<FileStream>(call, loop, worker, std::move(source), std::move(options))->begin();
}

}  // namespace agent::http
