// SPDX-License-Identifier: MPL-2.0
// Decides when the leader calls the URL of a dead man's switch. The switch raises its alarm when the calls
// end, so none is made while the cluster does not work.
#pragma once

#include "core/features/alerts/alert_io.h"

namespace core::server::alert {

class Heartbeat {
 public:
  // `failure`: as the last leader has listed it. Only a call that arrives ends it.
  explicit Heartbeat(std::string failure = {}) : failure_(std::move(failure)) {}

  // Returns whether to call now. The answer must then be given to on_answer().
  bool advance(bool cluster_works, Instant now);
  void on_answer(const Posted& answer, Instant now);
  std::optional<Instant> next_deadline() const { return called_at_ ? std::nullopt : std::optional(due_); }
  // Empty unless the calls have failed for some time.
  const std::string& failure() const { return failure_; }

 private:
  Instant due_{};
  std::optional<Instant> called_at_;  // of the call under way
  std::optional<Instant> failing_since_;
  std::string failure_;
};

}  // namespace core::server::alert
