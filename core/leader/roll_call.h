// SPDX-License-Identifier: MPL-2.0
// The leader's part of the roll call after a restore (core/model/settings/restore_roll.h): collects the
// reports in heartbeats, writes them in batches, and ends the time in which nodes may find the servers. Every
// heartbeat repeats its node's report, so a new leader misses none.
#pragma once

#include <optional>
#include <set>

#include "core/leader/agenda.h"
#include "core/model/log/event_backups.h"
#include "core/model/view.h"

namespace core::leader {

class RollCall {
 public:
  // A client without servers tries again after 30 seconds at the latest.
  static constexpr Duration kGathering = std::chrono::seconds(35);

  void rebuild(const model::StateView& view, Instant now);
  // `settled`: the epoch of the node's report.
  void on_heartbeat(const model::StateView& view, const NodeId& node, Index settled, Instant now);
  // What is to be written now.
  std::optional<model::RestoreRollCalled> advance(const model::StateView& view, Instant now);
  std::optional<Instant> next_deadline() const;

  Agenda<Whole> agenda;

 private:
  Index epoch_;  // 0: no roll call is open
  std::optional<Instant> gathered_at_;
  std::set<NodeId> released_;
  Instant not_before_ = Instant::min();
};

}  // namespace core::leader
