// SPDX-License-Identifier: MPL-2.0
#include "core/server/load/pressure.h"

#include <algorithm>
#include <utility>

namespace core::server {
namespace {

constexpr Duration kLoadReportsApart = 50ms, kLoadReportHolds = 150ms;
// Overload is a problem when it has lasted so long, without such a break.
constexpr Duration kOverloadTolerated = 30s, kOverloadBreak = 10s;

bool lags(const Load& load) { return load.turn > 250ms || load.queued > 100ms || load.unapplied > 250ms; }

bool is_far_behind(const Load& load) {
  return load.refuses || load.turn > 500ms || load.queued > 2s || load.unapplied > 2s;
}

}  // namespace

bool Load::behind() const { return refuses || lags(*this); }

void Pressure::on_saving(const raft::Save& save, Instant now) {
  if (save.reset_to || save.truncate_from) appended_.clear();
  if (!save.append.empty()) appended_.emplace_back(save.append.back().id.index, now);
}

void Pressure::on_applied(Index applied) {
  while (!appended_.empty() && appended_.front().first <= applied) appended_.pop_front();
}

Duration Pressure::unapplied(Instant now) const {
  return appended_.empty() ? Duration::zero() : now - appended_.front().second;
}

std::optional<Load> Pressure::take_report(Instant now) {
  own_.unapplied = unapplied(now);
  if (now < next_report_ || !own_.behind()) return std::nullopt;
  next_report_ = now + kLoadReportsApart;
  return std::exchange(own_, {});
}

// The next report comes a turn later at the earliest. Refusals alone pause nothing: their cause may be that
// the schedulers are too slow.
void Pressure::on_report(const ServerId& server, const Load& load, Instant now) {
  if (lags(load))
    behind_until_ = std::max(behind_until_, now + kLoadReportHolds + std::clamp<Duration>(load.turn, {}, 1s));
  if (!is_far_behind(load)) return;
  std::erase_if(episodes_, [&](const auto& one) { return now - one.second.last > kOverloadBreak; });
  auto& episode = episodes_.try_emplace(server, Episode{now, now, load}).first->second;
  // Once it is a problem its text stays, since each change would be one more write.
  if (episode.last - episode.since < kOverloadTolerated) episode.load = load;
  episode.last = now;
}

const Load* Pressure::overload_of(const ServerId& server, Instant now) const {
  const auto found = episodes_.find(server);
  if (found == episodes_.end()) return nullptr;
  const auto& [since, last, load] = found->second;
  return last - since >= kOverloadTolerated && now - last <= kOverloadBreak ? &load : nullptr;
}

bool Pressure::any_far_behind(Instant now) const {
  return std::ranges::any_of(episodes_,
                             [&](const auto& one) { return now - one.second.last <= kOverloadBreak; });
}

}  // namespace core::server
