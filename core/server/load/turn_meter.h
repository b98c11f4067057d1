// SPDX-License-Identifier: MPL-2.0
// Adds up what the turns of a server's event loop spend their time on.
#pragma once

#include <optional>
#include <utility>

#include "core/server/load/backlog.h"

namespace core::server {

class TurnMeter {
 public:
  using Times = std::array<Duration, kActivities>;
  struct Totals {
    Times busy{};
    Duration longest_turn{}, longest_wait{};
    std::uint64_t refused = 0;
  };

  // Returns the activity until now, to which the caller switches back.
  Activity switch_to(Activity next, Instant now);
  void on_taken(const Backlog::Taken& taken);
  // Returns the load a few times a second, while the server is behind, and after each long turn.
  std::optional<Load> end_turn(Duration length, Instant now);
  // Since the last call.
  Totals take_totals() { return std::exchange(totals_, {}); }

 private:
  Activity current_ = Activity::io;
  Instant since_, period_ends_;
  Times turn_{}, period_{};
  Load load_;  // of this period
  Totals totals_;
};

}  // namespace core::server
