// SPDX-License-Identifier: MPL-2.0
#include "core/client/lease/presence.h"

#include <algorithm>

#include "core/base/containers/deadlines.h"

namespace core::client {
namespace {

constexpr Duration kClockNoise = 100ms;    // two clocks are not read at the same moment
constexpr Duration kOverslept = 1s;        // a step that is later than this follows a pause
constexpr Duration kPulse = 2s;            // steps while an answer is awaited, so that a pause shows
constexpr Duration kWaitForServers = 10s;  // then the node counts as one without servers
constexpr Duration kAnswerWithin = 5s;

}  // namespace

Presence::Presence(Now now)
    : suspended_(now.suspended),
      started_(now.since_boot()),
      stepped_(started_),
      sent_(started_),
      waits_until_(started_ + kWaitForServers) {}

bool Presence::overslept(Now now) const {
  const auto late = now.since_boot() - kOverslept;
  return due_ && *due_ < late && (!heard_ || *heard_ + ttl_ < late);
}

bool Presence::begin_step(Now now) {
  stepped_ = now.since_boot();
  if (overslept(now)) {
    state_ = Returning{stepped_};
    waits_until_ = stepped_ + kWaitForServers;
  }
  if (waits_until_ && *waits_until_ <= stepped_ + kClockNoise) waits_until_.reset();
  if (now.suspended - suspended_ < kClockNoise) return false;
  suspended_ = now.suspended;
  return true;
}

void Presence::end_step(std::optional<Instant> next, Now now) {
  due_ = next ? std::optional(std::max(*next, now.at) + suspended_) : std::nullopt;
}

void Presence::on_sent(Now now) {
  sent_ = now.since_boot();
  under_way_ = true;
}

void Presence::on_answered(Duration ttl) {
  under_way_ = false;
  heard_ = sent_;
  ttl_ = ttl;
  if (const auto* returning = std::get_if<Returning>(&state_);
      returning != nullptr && sent_ >= returning->since)
    state_ = Heard{};
}

// Only the first attempt is hurried; Contact paces those after a failure.
std::optional<Instant> Presence::beat_by() const {
  if (const auto* returning = std::get_if<Returning>(&state_);
      returning != nullptr && sent_ < returning->since)
    return to_step_clock(returning->since);
  return heard_ == sent_ ? std::optional(to_step_clock(sent_ + ttl_)) : std::nullopt;
}

// Between two heartbeats no contact is lost, however short `after` is. The servers begin to count only when
// the heartbeat is overdue, so the tasks still stop first.
Instant Presence::lapses_at(Duration after) const {
  constexpr Duration kForEver = 24h * 365 * 100;  // more would overflow
  const auto overdue = ttl_ + std::min(after, kAnswerWithin);
  return heard_.value_or(started_) + std::min(std::max(after, overdue), kForEver);
}

std::optional<Instant> Presence::next_deadline() const {
  const auto next = earlier(waits_until_, under_way_ ? std::optional(stepped_ + kPulse) : std::nullopt);
  return next ? std::optional(to_step_clock(*next)) : std::nullopt;
}

}  // namespace core::client
