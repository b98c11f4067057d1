// SPDX-License-Identifier: MPL-2.0
// Evaluations that could not place everything and wait for capacity, or for other jobs, at most one per job.
// When capacity grows on a class of nodes, those that may fit there are unblocked. That may happen after a
// scheduler took its snapshot and before its evaluation arrives here, so block() checks recent unblocks, too.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/model/alloc/eval.h"

namespace core::leader {

class BlockedEvals {
 public:
  // Keeps the evaluation, or returns it when capacity changed since its snapshot: it must be tried
  // again at once. Of two evaluations of one job the one with the newer snapshot stays; the other is a
  // duplicate.
  std::optional<model::EvalPtr> block(model::EvalPtr eval);
  // Capacity of this class may have grown at `index`. What is returned is no longer kept; oldest first.
  std::vector<model::EvalPtr> unblock(const std::string& computed_class, Index index);
  // Something that does not depend on classes of nodes, such as a CSI volume, may have become available.
  std::vector<model::EvalPtr> unblock_escaped(Index index);
  // The ones that ran out of plan attempts; tried again once a minute.
  std::vector<model::EvalPtr> unblock_max_plans();
  // The evaluations of jobs that wait for this one (Job::after). They stay until they are forgotten.
  std::vector<model::EvalPtr> waiting_for(const model::JobKey& job) const;
  bool any_waits_for_jobs() const { return !waiting_.empty(); }
  // The job has all its allocations placed, or no longer exists.
  void forget(const model::JobKey& job);
  // This evaluation ended or is gone; another of the same job stays.
  void forget(const model::Evaluation& eval);
  // Evaluations that another of the same job replaced, to be canceled.
  std::vector<model::EvalPtr> take_duplicates();
  // Forgets unblocks up to `index`: no scheduler works on an older snapshot.
  void prune(Index index);

  std::size_t size() const { return by_job_.size(); }
  bool holds(const model::Evaluation& eval) const;

 private:
  using Arrival = std::uint64_t;
  struct Blocked {
    model::EvalPtr eval;
    Arrival arrival = 0;
  };
  struct Unblocked {
    Index at;
    // Evaluations that arrived before this and are still here do not fit the class: they are not checked
    // again.
    Arrival looked_up_to = 0;
  };

  bool missed_unblock(const model::Evaluation& eval) const;
  model::EvalPtr take(const model::JobKey& job);

  std::map<model::JobKey, Blocked, model::IdFirst> by_job_;
  std::map<Arrival, model::JobKey> by_arrival_;
  std::map<model::JobKey, std::set<model::JobKey>> waiting_;  // which jobs wait for this one
  Arrival arrivals_ = 0;
  std::map<std::string, Unblocked> unblocked_;  // by class
  Index escaped_unblocked_;
  std::vector<model::EvalPtr> duplicates_;
};

}  // namespace core::leader
