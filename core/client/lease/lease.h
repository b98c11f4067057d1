// SPDX-License-Identifier: MPL-2.0
// How long a task may run unless the lease is renewed. Its supervisor enforces this without the agent.
#pragma once

#include <algorithm>
#include <optional>
#include "core/base/time.h"

namespace core::client {

struct Lease {
  Instant ends;  // on the clock that also counts suspension (Now::since_boot); then the kill signal is sent
  Duration grace{};  // from `ends` until the task is killed
  friend bool operator==(const Lease&, const Lease&) = default;
};

// The task is to end `now`. It gets its `kill_timeout`, as far as its lease would have let it run.
inline Lease ending_early(const std::optional<Lease>& lease, Instant now, Duration kill_timeout) {
  return {now, lease ? std::min(std::max(kill_timeout, lease->grace), lease->ends + lease->grace - now)
                     : kill_timeout};
}

}  // namespace core::client
