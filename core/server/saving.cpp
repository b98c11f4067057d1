// SPDX-License-Identifier: MPL-2.0
#include "core/server/saving.h"

#include <iterator>
#include <utility>

#include "core/base/assert.h"
#include "core/base/limits.h"

namespace core::server {
namespace {

// How long to wait before looking whether a full disk has space again.
constexpr Duration kFullRetry = std::chrono::milliseconds(500);
// While saves keep the disk busy, old segments are removed only after every so many saves: removing one takes
// some milliseconds.
constexpr int kSavesPerDrop = 16;
// Or after so many bytes, so that segments are removed faster than they are filled.
constexpr std::size_t kBytesPerDrop = limits::kSegmentBytes / 4;

}  // namespace

Saving::Step Saving::next(Instant now) {
  if (tidy_ && !tidying_) {
    tidy_ = false;
    tidying_ = true;
    saves_since_tidied_ = 0;
    bytes_since_tidied_ = 0;
    return Tidy{drop_before_};
  }
  if (busy_ || (retry_at_ ? now < *retry_at_ : queued_.empty())) return Rest{};
  std::move(queued_.begin(), queued_.end(), std::back_inserter(writing_));
  queued_.clear();
  retry_at_.reset();
  busy_ = true;
  return Write{};
}

Saving::Durable Saving::saved(bool wants_tidying) {
  ASSERT(busy_);
  busy_ = full_ = false;
  Durable out{{}, raft::Saved{0}};
  for (auto& save : std::exchange(writing_, {})) {
    std::move(save.then_send.begin(), save.then_send.end(), std::back_inserter(out.then_send));
    if (save.drop_before) drop_before_ = save.drop_before;
    for (const auto& entry : save.append) out.bytes += entry.payload->size();
    if (save.number != 0) out.saved.number = save.number;
  }
  bytes_since_tidied_ += out.bytes;
  // Tidy up when no save is waiting. If there always is one, do it after every kSavesPerDrop saves.
  if (queued_.empty())
    tidy_ = wants_tidying || drop_before_;
  else if (drop_before_ && (++saves_since_tidied_ == kSavesPerDrop || bytes_since_tidied_ >= kBytesPerDrop))
    tidy_ = true;
  return out;
}

bool Saving::failed(const Error& error, Instant now) {
  if (error.code != Errc::no_space) return false;
  busy_ = false;
  full_ = true;
  retry_at_ = now + kFullRetry;
  // Removing old segments makes the space that the batch waits for, so it must not wait for the batch. A
  // durable snapshot covers them.
  for (const auto& save : writing_)
    if (save.drop_before) drop_before_ = save.drop_before;
  if (drop_before_) tidy_ = true;
  return true;
}

void Saving::tidied(const Tidy& step, bool dropped_all, bool more) {
  tidying_ = false;
  if (dropped_all && drop_before_ == step.drop_before) drop_before_.reset();
  if (more && !busy_) tidy_ = true;
}

}  // namespace core::server
