// SPDX-License-Identifier: MPL-2.0
// The one way for commands to follow progress that no blocking query reports. The servers or the agent
// should do the work, and the command only observe it.
#pragma once

#include <algorithm>

#include "cli/common/pause.h"
#include "core/base/result.h"
#include "core/base/time.h"

namespace cli {

// Calls `is_done`, which returns a core::Result<bool>, at once and then after each `interval`, until it
// returns true or an error.
template <class IsDone>
core::Status poll_progress(core::Duration interval, IsDone is_done) {
  for (;; pause_for(interval)) {
    TRY(const bool done, is_done());
    if (done) return core::ok_status();
  }
}

// The same for what often ends soon. The pauses begin short, and grow with the time waited up to `longest`.
template <class IsDone>
core::Status poll_eagerly(core::Duration longest, IsDone is_done) {
  constexpr core::Duration kShortest = std::chrono::milliseconds(10);
  for (core::Duration waited{};;) {
    TRY(const bool done, is_done());
    if (done) return core::ok_status();
    const auto next = std::min(std::max(kShortest, waited / 16), longest);
    pause_for(next);
    waited += next;
  }
}

}  // namespace cli
