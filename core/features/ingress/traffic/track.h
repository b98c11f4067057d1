// SPDX-License-Identifier: MPL-2.0
// The requests of a route, a path or an instance over time. The window has the last half minute with
// requests, and goes further back until it has enough of them. Requests that have left it become the past.
#pragma once

#include "core/features/ingress/traffic/tally.h"

namespace core::ingress {

class TrafficTrack {
 public:
  struct Rule {
    std::uint64_t needed = 0;  // requests
    Duration remembered{};     // the age at which requests leave a window that has too few
    // A fault is open. Nothing is learned then, and the window waits for evidence however long that takes.
    bool open = false;
  };

  void add(const usage::Traffic& traffic, const RequestTally& tally, Instant now);
  void slide(const Rule& rule, Instant now);
  // Empties the window. Its requests still become the past.
  void restart() { in_window_ = 0; }
  // Empties the window, and learns nothing from it.
  void discard();

  // The requests in the window, from `from` on.
  RequestTally tally(Instant from = Instant::min()) const;
  usage::Traffic traffic() const;
  Instant window_began() const { return in_window_ == 0 ? Instant::max() : recent_[in_window_ - 1].began; }
  Instant last_request() const { return recent_.empty() ? Instant::min() : recent_.front().began; }
  // True if the symptom is more than one burst.
  bool has_lasted(Symptom symptom) const;

  UsualTraffic usual;

 private:
  struct Interval {
    Instant began;
    usage::Traffic traffic = {};
    RequestTally tally = {};
  };

  std::vector<Interval> recent_;  // newest first
  std::size_t in_window_ = 0;
};

}  // namespace core::ingress
