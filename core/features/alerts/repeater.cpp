// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/repeater.h"

#include <set>

#include "core/base/limits.h"

namespace core::server::alert {

void Repeater::on_accepted(const health::Message& message, Instant now) {
  std::set<std::string_view> problems;
  for (const auto& alert : message.alerts) problems.insert(alert.problem);
  std::erase_if(resolved_, [&](const auto& one) { return problems.contains(one.second.problem); });
  if (message.resolved)
    for (const auto& alert : message.alerts) resolved_.emplace_back(now, alert);
  if (position_ == 0 && round_at_ + limits::kAlertmanagerRepeat < now)
    round_at_ = now + limits::kAlertmanagerRepeat;
}

std::vector<health::Alert> Repeater::take(const health::Ledger& ledger, Instant now) {
  if (now < round_at_ || !repeat_at(ledger)) return {};
  while (position_ == 0 && !resolved_.empty() && now - resolved_.front().first > limits::kAlertmanagerMemory)
    resolved_.pop_front();
  std::set<std::string_view> waiting;
  for (const auto& message : ledger.outbox)
    for (const auto& alert : message.alerts) waiting.insert(alert.problem);
  std::vector<health::Alert> out;
  const auto open = ledger.open.size(), all = open + resolved_.size();
  for (; position_ < all && out.size() < limits::kAlertsPerMessageMax; ++position_) {
    const auto& alert = position_ < open ? ledger.open[position_] : resolved_[position_ - open].second;
    if (!waiting.contains(alert.problem)) out.push_back(alert);
  }
  if (position_ < all) return out;
  position_ = 0;
  round_at_ = now + limits::kAlertmanagerRepeat;
  return out;
}

std::optional<Instant> Repeater::repeat_at(const health::Ledger& ledger) const {
  return ledger.open.empty() && resolved_.empty() ? std::nullopt : std::optional(round_at_);
}

}  // namespace core::server::alert
