// SPDX-License-Identifier: MPL-2.0
// The condition of one allocation, from what its node has reported.
#pragma once

#include "core/health/problem.h"
#include "core/model/alloc/alloc.h"

namespace core::health {

// The conditions are ordered from best to worst.
enum class Condition { ready, starting, waiting, failing, crash_loop };

struct Instance {
  Condition condition = Condition::ready;
  CauseKind cause = CauseKind::none;  // none: nothing is wrong, though `text` may say what a start waits for
  std::string task;                   // the task that `text` is about; may be empty
  std::string text;  // "task web keeps failing: Exit Code: 1". If it is ready: a fault that it lives with
  std::string progress = {};  // of a start; unlike `text`, it may change often
  std::int64_t failing_checks = 0;
  bool unproven = false;  // it replaces one that failed, and has not run for long yet
  bool node_lost = false;
  bool held = false;                        // its node holds the start back for another allocation
  std::optional<WallTime> changes_at = {};  // by the mere passing of time
};

Instance examine(const model::Allocation& alloc, WallTime now);

// Until when crashes count as recurring, if the last one came at `last` after a run of this length. Unset:
// they are too few or too far apart.
std::optional<WallTime> recurring_until(std::int64_t crashes, Duration last_run, WallTime last);
// The longest `check_restart.grace` of the allocation's checks.
Duration check_grace(const model::Allocation& alloc);

}  // namespace core::health
