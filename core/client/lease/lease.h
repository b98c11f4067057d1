// SPDX-License-Identifier: MPL-2.0
// How long a task may run unless the lease is renewed. Its supervisor enforces this without the agent.
#pragma once

#include "core/base/time.h"

namespace core::client {

struct Lease {
  Instant ends;  // on the clock that also counts suspension (Now::since_boot); then the kill signal is sent
  Duration grace{};  // from `ends` until the task is killed
  friend bool operator==(const Lease&, const Lease&) = default;
};

}  // namespace core::client
