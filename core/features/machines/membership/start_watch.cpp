// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/membership/start_watch.h"

namespace core::server {
namespace {

// An agent that has been silent for longer may have joined unseen.
constexpr Duration kOutsideTrustedFor = std::chrono::seconds(5);
constexpr Duration kFirstContactWithin = std::chrono::seconds(5);

}  // namespace

// In a busy cluster the index keeps growing after the server has caught up. That is no progress of the start.
void StartWatch::observe(const std::optional<CatchUp>& catch_up, std::uint64_t bytes, WallTime now) {
  if (!catch_up) {
    outside_at_ = now;
    return;
  }
  if (!last_ || catch_up->loading || (!last_->done && (catch_up->index != last_->index || bytes != bytes_)))
    progress_at_ = now;
  last_ = catch_up;
  bytes_ = bytes;
}

bool StartWatch::is_settled(WallTime now) const { return last_ || now - started_ >= kFirstContactWithin; }

bool StartWatch::may_vote(WallTime now) const { return last_ || now - outside_at_ > kOutsideTrustedFor; }

}  // namespace core::server
