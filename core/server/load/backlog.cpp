// SPDX-License-Identifier: MPL-2.0
#include "core/server/load/backlog.h"

#include <algorithm>
#include <utility>

#include "core/base/limits/load.h"

namespace core::server {

Error overloaded() { return {Errc::busy, "the server is overloaded; try again later"}; }

bool Backlog::has_time(Instant now) {
  if (!slice_ends_) slice_ends_ = now + limits::kTurnSlice;
  return now < *slice_ends_;
}

bool Backlog::is_open(Lane lane) {
  if (lane == Lane::reads) return queue(Lane::answers).waiting.size() <= limits::kShortQueueMax;
  return queue(lane).in_flight < limits::kReportsInFlightMax;
}

bool Backlog::may_run_at_once(Lane lane, Instant now) {
  return has_time(now) && queue(lane).waiting.empty() && is_open(lane);
}

void Backlog::add(Lane lane, Work work, Instant now) {
  auto& own = queue(lane);
  if (own.waiting.size() <= limits::kShortQueueMax) own.short_at = now;
  own.waiting.emplace_back(std::move(work), now);
}

// A node sends its next request when the last is answered, so waiting already slows it down. But a
// registration holds up its heartbeats.
bool Backlog::is_overdue(Lane lane, Instant now) {
  const auto& own = queue(lane);
  const auto allowed =
      lane == Lane::fetches || lane == Lane::reports ? limits::kNodeWaitMax : limits::kQueueWaitMax;
  return lane < Lane::forwarded && own.waiting.size() > limits::kShortQueueMax &&
         now - own.short_at > limits::kBurstMax && now - own.waiting.front().second > allowed;
}

std::optional<Backlog::Taken> Backlog::take(Instant now) {
  if (const auto last = std::exchange(running_, std::nullopt)) queue(last->first).used += now - last->second;
  std::optional<Lane> next;
  for (std::size_t number = 0; number < kLanes; ++number) {
    const auto lane = static_cast<Lane>(number);
    auto& one = queue(lane);
    one.used = std::max(one.used, used_least_);  // an idle lane saves up no time
    const bool ready = !one.waiting.empty() && (is_open(lane) || is_overdue(lane, now));
    if (ready && (!next || one.used < queue(*next).used)) next = lane;
  }
  if (!next || !has_time(now)) return std::nullopt;
  auto& waiting = queue(*next).waiting;
  Taken out{std::move(waiting.front().first), *next, now - waiting.front().second,
            is_overdue(*next, now) ? Status(overloaded()) : ok_status()};
  waiting.pop_front();
  used_least_ = queue(*next).used;
  running_ = {*next, now};
  return out;
}

}  // namespace core::server
