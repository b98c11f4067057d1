// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/heartbeat.h"

#include "core/base/limits/alerts.h"

namespace core::server::alert {

bool Heartbeat::advance(bool cluster_works, Instant now) {
  if (called_at_ || now < due_) return false;
  if (cluster_works)
    called_at_ = now;
  else
    due_ = now + 1s;
  return cluster_works;
}

// The period counts from the start of a call, so that slow answers do not stretch it.
void Heartbeat::on_answer(const Posted& answer, Instant now) {
  const auto called_at = *std::exchange(called_at_, std::nullopt);
  if (is_accepted(answer)) {
    due_ = called_at + limits::kAlertHeartbeatEvery;
    failing_since_.reset();
    return failure_.clear();
  }
  due_ = now + limits::kAlertHeartbeatRetry;
  if (!failing_since_) failing_since_ = called_at;
  if (now - *failing_since_ >= limits::kAlertHeartbeatGrace) failure_ = answer.error;
}

}  // namespace core::server::alert
