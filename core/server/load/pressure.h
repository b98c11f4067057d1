// SPDX-License-Identifier: MPL-2.0
// Whether servers are behind with their work: this one, and on the leader also those that have said so.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "core/raft/io.h"
#include "core/server/load/load.h"

namespace core::server {

class Pressure {
 public:
  void on_saving(const raft::Save& save, Instant now);
  void on_applied(Index applied);
  // The age of the oldest entry of the log that is not applied.
  Duration unapplied(Instant now) const;
  void on_measured(const Load& own) { own_ = own; }
  void on_refusal() { own_.refuses = true; }
  // This server's load, if it is behind and has not just said so.
  std::optional<Load> take_report(Instant now);
  void on_report(const ServerId& server, const Load& load, Instant now);

  // Whether a server is behind, or was within this time.
  bool behind(Instant now, Duration within = {}) const { return now - within < behind_until_; }
  // The load with which the server has been far behind for some time; null if it has not.
  const Load* overload_of(const ServerId& server, Instant now) const;
  // Whether the list of problems may have to change.
  bool any_far_behind(Instant now) const;

 private:
  struct Episode {
    Instant since, last;
    Load load;
  };

  std::deque<std::pair<Index, Instant>> appended_;  // the last entry of each save
  Load own_;
  Instant next_report_ = Instant::min(), behind_until_ = Instant::min();
  std::map<ServerId, Episode> episodes_;
};

}  // namespace core::server
