// SPDX-License-Identifier: MPL-2.0
// Alertmanager stores no alerts. Its clients send open alerts again and again, and resolved ones for a while.
#pragma once

#include <deque>

#include "core/features/alerts/alert_io.h"

namespace core::server::alert {

class Repeater {
 public:
  // The receiver has accepted the message.
  void on_accepted(const health::Message& message, Instant now);
  // The alerts for the next request; empty if none is due. Those that wait in the outbox are left out.
  std::vector<health::Alert> take(const health::Ledger& ledger, Instant now);
  std::optional<Instant> repeat_at(const health::Ledger& ledger) const;

 private:
  std::deque<std::pair<Instant, health::Alert>> resolved_;  // oldest first
  Instant round_at_{};
  std::size_t position_ = 0;  // of the round, in the open alerts and then the resolved ones
};

}  // namespace core::server::alert
