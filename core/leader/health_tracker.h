// SPDX-License-Identifier: MPL-2.0
// Keeps the stored verdicts on jobs (core/health/verdict.h) up to date. Jobs that changed are judged a second
// later, and all verdicts that differ go into one event; nothing is written while nothing changes.
//
// Services and system jobs always have a record. Batch jobs, of which there may be very many, get one when
// they first need attention.
#pragma once

#include <set>

#include "core/base/containers/deadlines.h"
#include "core/leader/agenda.h"
#include "core/leader/problems/tracker.h"
#include "core/model/log/change.h"
#include "core/model/log/event.h"
#include "core/model/view.h"

namespace core::leader {

class HealthTracker {
 public:
  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  // The records to write and to remove; mostly none. `problems` is told of each job that is judged.
  model::RecordsChanged advance(const model::StateView& view, Instant now, WallTime wall,
                                ProblemTracker& problems);
  std::optional<Instant> next_deadline() const {
    return earlier(due_, earlier(timed_.next(), agenda.next()));
  }

  Agenda<model::JobKey> agenda;  // the verdicts that the state does not show yet

 private:
  void touch(const std::string& ns, const JobId& job, Instant now);
  std::size_t update(const model::JobKey& key, const model::StateView& view, Instant now, WallTime wall,
                     ProblemTracker& problems, model::RecordsChanged& out);

  std::set<model::JobKey> dirty_;
  std::set<model::JobKey> round_;  // taken from dirty_, and judged in slices
  model::JobKey last_touched_;     // in dirty_, or empty
  std::set<NodeId> unwalled_;      // nodes whose firewall fails
  std::set<NodeId> dirty_nodes_;   // all of their jobs are to be judged
  std::optional<Instant> due_;
  std::size_t work_ = 0;  // of this round
  Deadlines<model::JobKey> timed_;
};

}  // namespace core::leader
