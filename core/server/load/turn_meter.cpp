// SPDX-License-Identifier: MPL-2.0
#include "core/server/load/turn_meter.h"

#include <algorithm>
#include <numeric>

namespace core::server {
namespace {

constexpr Duration kMeterPeriod = 100ms;

}  // namespace

Activity TurnMeter::switch_to(Activity next, Instant now) {
  if (current_ != Activity::io) turn_[static_cast<std::size_t>(current_)] += now - since_;
  since_ = now;
  return std::exchange(current_, next);
}

void TurnMeter::on_taken(const Backlog::Taken& taken) {
  totals_.longest_wait = std::max(totals_.longest_wait, taken.waited);
  if (activity_of(taken.lane) == Activity::nodes) load_.queued = std::max(load_.queued, taken.waited);
  if (taken.admitted.ok()) return;
  ++totals_.refused;
  load_.refuses = true;
}

std::optional<Load> TurnMeter::end_turn(Duration length, Instant now) {
  const auto named = std::accumulate(turn_.begin(), turn_.end(), Duration::zero());
  turn_[static_cast<std::size_t>(Activity::io)] = std::max(length, named) - named;
  for (std::size_t i = 0; i < kActivities; ++i) {
    period_[i] += turn_[i];
    totals_.busy[i] += turn_[i];
  }
  turn_ = {};
  totals_.longest_turn = std::max(totals_.longest_turn, length);
  load_.turn = std::max(load_.turn, length);
  if (now < period_ends_) return std::nullopt;
  period_ends_ = now + kMeterPeriod;
  auto out = std::exchange(load_, {});
  const auto times = std::exchange(period_, {});
  out.busiest = words(Activity{})[static_cast<std::size_t>(std::ranges::max_element(times) - times.begin())];
  return out.behind() ? std::optional(std::move(out)) : std::nullopt;
}

}  // namespace core::server
