// SPDX-License-Identifier: MPL-2.0
// Maps log indexes to times: one step every five minutes for the last three days. Uses the times that the
// leader wrote into the entries, so that every server has the same table.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>

#include "core/base/limits.h"
#include "core/base/ordinal.h"
#include "core/base/time.h"

namespace store::state {

struct TimeStep {
  core::Index index;
  core::WallTime time;
};

class TimeTable {
 public:
  static constexpr core::Duration kStep = std::chrono::minutes(5);
  static constexpr std::size_t kStepsMax = core::limits::kTimeTableKept / kStep;

  // Adds a step if `index` is higher than that of the newest step and `time` at least kStep later. Returns
  // true if it did.
  bool witness(core::Index index, core::WallTime time);
  // Adds a step that was read from disk. REQUIRES: ascending order.
  void restore(TimeStep step) { steps_.push_back(step); }

  // The last index known to be written at or before `time`; 0 if there is none.
  core::Index nearest_index(core::WallTime time) const;
  // Empty if the table does not reach back to `index`.
  std::optional<core::WallTime> nearest_time(core::Index index) const;

  // Oldest first, at most kStepsMax.
  const std::deque<TimeStep>& steps() const { return steps_; }

 private:
  std::deque<TimeStep> steps_;
};

}  // namespace store::state
