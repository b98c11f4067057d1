// SPDX-License-Identifier: MPL-2.0
// Evaluates all candidates of a group for one placement: which ones the job's other allocations forbid, which
// have no room, and how the others score.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "core/model/alloc/eval.h"
#include "core/sched/feasible/distinct.h"
#include "core/sched/rank/candidates.h"
#include "core/sched/rank/spread.h"

namespace core::sched {

class Scan {
 public:
  struct Around {  // what a scan depends on; all must outlive it
    const Fleet& fleet;
    const Distinct& distinct;
    const Spreads& spreads;
  };
  // REQUIRES: `candidates` were refreshed. `penalty` are hosts where the allocation failed before.
  Scan(Candidates& candidates, Around around, std::span<const HostIndex> penalty);

  // The first candidate with the best score; unset if none will do.
  std::optional<std::size_t> best() const;
  // All that will do, best first.
  std::vector<std::size_t> ranking() const;
  // The candidate that is this host, if it will do.
  std::optional<std::size_t> on(HostIndex host) const;

  // Rules out a candidate that turned out to lack ports or devices.
  void reject(std::size_t candidate, const std::string& why);

  // The counts of this scan, with the scores of the `kept` best; `chosen` is among them, and is also reported
  // as v0.1.x does.
  model::AllocMetric metrics(std::size_t kept, std::optional<std::size_t> chosen) const;

 private:
  // Counts the candidate if the job's other allocations forbid its host, or if it has no room.
  bool admit(const Candidate& candidate);
  Scores scores(std::size_t i) const;
  bool penalised(HostIndex host) const;
  const ScoreBoard& values() const { return plain_ ? candidates_.means() : own_; }
  const Exhausted& exhausted() const {
    return around_.distinct.empty() ? candidates_.exhausted() : own_exhausted_;
  }

  Candidates& candidates_;
  Around around_;
  std::span<const HostIndex> penalty_;
  const bool plain_;  // the scores that `candidates` remember are enough
  ScoreBoard own_;
  Exhausted own_exhausted_;
  std::map<Distinct::Refusal, std::int64_t> refused_;
  std::vector<std::int64_t> refused_by_class_;
};

}  // namespace core::sched
