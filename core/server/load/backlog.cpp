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
  if (lane == Lane::reads) return queue(Lane::answers).size <= limits::kShortQueueMax;
  return queue(lane).in_flight < limits::kReportsInFlightMax;
}

bool Backlog::may_run_at_once(Lane lane, Instant now) {
  return has_time(now) && queue(lane).size == 0 && is_open(lane);
}

void Backlog::add(Lane lane, Work work, Instant now, CallerId caller) {
  auto& own = queue(lane);
  if (own.size <= limits::kShortQueueMax) own.short_at = now;
  auto& waiting = own.by_caller[caller];
  if (waiting.empty()) own.turns.push_back(caller);
  waiting.emplace_back(std::move(work), now);
  ++own.size;
}

Backlog::Queue::Waiting Backlog::Queue::pop() {
  const auto own = by_caller.find(turns.front());
  auto out = std::move(own->second.front());
  own->second.pop_front();
  turns.pop_front();
  --size;
  if (own->second.empty())
    by_caller.erase(own);
  else
    turns.push_back(own->first);
  return out;
}

// A node sends its next request when the last is answered, so waiting already slows it down. But a
// registration holds up its heartbeats.
bool Backlog::is_overdue(Lane lane, Instant now) {
  const auto& own = queue(lane);
  const auto allowed =
      lane == Lane::fetches || lane == Lane::reports ? limits::kNodeWaitMax : limits::kQueueWaitMax;
  return lane < Lane::forwarded && own.size > limits::kShortQueueMax &&
         now - own.short_at > limits::kBurstMax && now - own.front().second > allowed;
}

std::optional<Backlog::Taken> Backlog::take(Instant now) {
  if (const auto last = std::exchange(running_, std::nullopt)) queue(last->first).used += now - last->second;
  std::optional<Lane> next;
  for (std::size_t number = 0; number < kLanes; ++number) {
    const auto lane = static_cast<Lane>(number);
    auto& one = queue(lane);
    one.used = std::max(one.used, used_least_);  // an idle lane saves up no time
    const bool ready = one.size > 0 && (is_open(lane) || is_overdue(lane, now));
    if (ready && (!next || one.used < queue(*next).used)) next = lane;
  }
  if (!next || !has_time(now)) return std::nullopt;
  const bool refused = is_overdue(*next, now);
  auto [work, since] = queue(*next).pop();
  Taken out{std::move(work), *next, now - since, refused ? Status(overloaded()) : ok_status()};
  used_least_ = queue(*next).used;
  running_ = {*next, now};
  return out;
}

}  // namespace core::server
