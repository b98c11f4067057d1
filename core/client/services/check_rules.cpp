// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/check_rules.h"

#include <algorithm>

namespace core::client::services {

Verdict::Verdict(const model::ServiceCheck& check)
    : successes_needed_(std::max<std::int64_t>(check.success_before_passing, 1)),
      failures_needed_(std::max<std::int64_t>(check.failures_before_critical, 1)) {
  if (check.initial_status == "passing") status_ = CheckStatus::success;
  if (check.initial_status == "warning") status_ = CheckStatus::warning;
  if (check.initial_status == "critical") status_ = CheckStatus::failure;
}

CheckStatus Verdict::on_result(CheckStatus result) {
  const bool bad = result == CheckStatus::failure;
  successes_ = bad ? 0 : successes_ + 1;
  failures_ = bad ? failures_ + 1 : 0;
  if (bad ? failures_ >= failures_needed_ : successes_ >= successes_needed_) status_ = result;
  return status_;
}

bool Damper::on_result(CheckStatus status, Instant now) {
  constexpr Duration kHoldMin = 5s, kHoldMax = 5min, kForgivenAfter = 10min;
  if (status == CheckStatus::pending) return false;
  if (status == CheckStatus::failure) {
    passing_since_.reset();
    if (reported_ == CheckStatus::failure) return false;
    const bool relapse = recovered_at_ && now - *recovered_at_ < kForgivenAfter;
    hold_ = relapse ? std::clamp(2 * hold_, kHoldMin, kHoldMax) : Duration::zero();
    reported_ = CheckStatus::failure;
    return true;
  }
  if (reported_ == CheckStatus::success) return false;
  passing_since_ = passing_since_.value_or(now);
  if (now - *passing_since_ < hold_) return false;
  if (reported_ == CheckStatus::failure) recovered_at_ = now;
  reported_ = CheckStatus::success;
  return true;
}

RestartClock::RestartClock(model::CheckRestart rules, Duration interval, Instant now)
    : rules_(rules),
      tolerated_(interval * std::max<std::int64_t>(rules.limit - 1, 0)),
      counts_from_(now + rules.grace) {}

bool RestartClock::on_result(CheckStatus status, Instant now) {
  if (now < counts_from_) return false;
  const bool good =
      status == CheckStatus::success || (status == CheckStatus::warning && rules_.ignore_warnings);
  if (good) {
    bad_since_.reset();
    return false;
  }
  if (!bad_since_) bad_since_ = now;
  if (now - *bad_since_ < tolerated_) return false;
  begin(now);
  return true;
}

void RestartClock::begin(Instant now) {
  bad_since_.reset();
  counts_from_ = now + rules_.grace;
}

}  // namespace core::client::services
