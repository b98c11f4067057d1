// SPDX-License-Identifier: MPL-2.0
// The condition of one allocation, from what its node has reported.
#pragma once

#include "core/model/alloc/alloc.h"

namespace core::health {

// The conditions are ordered from best to worst.
enum class Condition { ready, starting, waiting, failing, crash_loop };

struct Instance {
  Condition condition = Condition::ready;
  std::string task;  // the task that `text` is about; may be empty
  std::string text;  // "task web keeps crashing: Exit Code: 1". If it is ready: a template is out of date
  std::int64_t failing_checks = 0;
  bool unproven = false;  // it replaces one that failed, and has not run for long yet
  bool node_lost = false;
  std::optional<WallTime> changes_at = {};  // by the mere passing of time
};

Instance examine(const model::Allocation& alloc, WallTime now);

}  // namespace core::health
