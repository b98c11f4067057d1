// SPDX-License-Identifier: MPL-2.0
// /v1/operator/snapshot: saves and restores the state.
#include <algorithm>
#include <utility>

#include "agent/http/routes.h"
#include "agent/http/streaming/file_stream.h"
#include "agent/http/streams.h"
#include "core/base/limits.h"
#include "core/base/text/base64.h"

namespace agent::http {
namespace {

// The file is already unlinked and is deleted when it is closed. Deleting 1 GB takes a third of a second, and
// delays the log's syncs. So the file is truncated in small steps first.
constexpr std::uint64_t kDeletedAtOnce = 8 * core::limits::kMiB;

class SavedSource final : public FileSource {
 public:
  explicit SavedSource(SavedState saved) : saved_(std::move(saved)) {}
  SavedSource(const SavedSource&) = delete;
  SavedSource& operator=(const SavedSource&) = delete;
  ~SavedSource() override {
    for (auto left = saved_.bytes; left > kDeletedAtOnce;) {
      left -= kDeletedAtOnce;
      if (!saved_.file->truncate(left).ok()) return;  // then the rest is deleted at once
    }
  }

  core::Result<Batch> read() override {
    Batch batch;
    const auto bytes = std::min<std::uint64_t>(core::limits::kStreamWindowBytes, saved_.bytes - at_);
    TRY(auto data, saved_.file->read_exactly(at_, bytes));
    at_ += bytes;
    batch.frames.push_back({.data = std::move(data), .file = "", .offset = at_, .event = ""});
    batch.end = batch.last = at_ == saved_.bytes;
    return batch;
  }

 private:
  SavedState saved_;
  std::uint64_t at_ = 0;
};

void send_snapshot(const Call& call, RestoreOptions options) {
  if (call.request().body.empty() && !call.request().body_continues)
    return call.fail(500, "failed to restore from snapshot: the request has no body");
  auto body = [call, begun = call.request().body.empty()](net::uv::Done<core::Bytes> done) mutable {
    if (!std::exchange(begun, true)) return done(call.request().body);
    call.request().body_continues ? call.responder().read_body(std::move(done)) : done(core::Bytes());
  };
  call.gateway().restore_state(std::move(body), options, [call, options](core::Result<Restoration> restored) {
    if (!restored.ok()) return call.fail(core::within("failed to restore from snapshot", restored.error()));
    options.plan ? call.ok(core::to_json(restored->plan)) : call.ok_empty(restored->index);
  });
}

}  // namespace

void save_snapshot(const Call& call) {
  call.gateway().save_state(call.request().query.has("stale"), [call](core::Result<SavedState> saved) {
    if (!saved.ok()) return call.fail(saved.error());
    StreamOptions options{.follow = false, .plain = true, .head = Response::empty(200)};
    options.head.headers.set("Content-Type", "application/vnd.sqlite3");
    options.head.headers.set("Digest", "sha-256=" + core::to_base64(saved->sha256));
    options.head.headers.set("X-Nomad-Index", std::to_string(saved->index.value));
    auto& streams = call.api().streams;
    stream_file(call, streams.loop, streams.worker, std::make_unique<SavedSource>(std::move(*saved)),
                std::move(options));
  });
}

core::Status restore_snapshot(const Call& call) {
  TRY(const auto without_keys, bool_parameter(call.request(), "without_keys", false));
  TRY(const auto takeover, bool_parameter(call.request(), "takeover", false));
  TRY(const auto trial, bool_parameter(call.request(), "trial", false));
  send_snapshot(call, {.plan = false, .without_keys = without_keys, .takeover = takeover, .trial = trial});
  return core::ok_status();
}

void plan_snapshot_restore(const Call& call) { send_snapshot(call, {.plan = true, .without_keys = false}); }

}  // namespace agent::http
