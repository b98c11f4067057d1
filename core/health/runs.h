// SPDX-License-Identifier: MPL-2.0
// The runs of a periodic or parameterized job that count for its verdict, and the faults of its schedule.
#pragma once

#include "core/health/waits.h"

namespace core::health {

struct Runs {
  std::vector<model::JobPtr> live;  // a few at most
  model::JobPtr finished;           // the newest that has ended
  // Earlier dispatches that failed within the last hour. One counts until it is stopped, or until a later
  // dispatch with the same payload and metadata has succeeded.
  std::vector<model::JobPtr> failed;
  std::optional<WallTime> changes_at;
  std::size_t work = 0;
};
Runs runs_of(const model::StateView& view, const model::Job& parent, WallTime now);

// A schedule that never comes, and a run that hangs while its next launches pass.
Findings judge_schedule(const model::StateView& view, const model::Job& parent, const Runs& runs,
                        WallTime now);

}  // namespace core::health
