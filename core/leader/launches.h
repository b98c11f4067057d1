// SPDX-License-Identifier: MPL-2.0
// Which periodic jobs are due. The state records up to when a job's launches were made, so that a new leader
// makes up for those that were missed while there was none: up to kMadeUpFor one by one; if there are more,
// only the last.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/model/view.h"

namespace core::leader {

inline constexpr int kMadeUpFor = 10;

class Launches {
 public:
  struct Due {
    model::JobKey job;
    WallTime planned;
  };

  void rebuild(const model::StateView& view, WallTime wall);
  void on_change(const model::Change& change, WallTime wall);
  // At most one launch for each job: the next is planned when the state shows this one.
  std::vector<Due> take_due(Instant now, WallTime wall);
  // Never far ahead, because the wall clock may be set.
  std::optional<Instant> next_deadline(Instant now, WallTime wall) const;

  Agenda<model::JobKey> agenda;  // the launches that the state does not show yet

 private:
  void plan(const model::Job& job, WallTime wall);
  void forget(const model::JobKey& job);

  std::map<model::JobKey, WallTime> planned_;
  std::set<std::pair<WallTime, model::JobKey>> by_time_;  // without those in agenda
};

}  // namespace core::leader
