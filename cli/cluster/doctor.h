// SPDX-License-Identifier: MPL-2.0
// The checks of `doctor`, for commands that run them first.
#pragma once

#include <cstdint>
#include <vector>

#include "cli/call.h"
#include "core/server/cluster/diagnosis.h"

namespace cli::enroll {

struct DoctorScope {
  bool production = false;
  std::int64_t nodes = 100;  // the most clients to ask
  bool losses = true;        // simulates the loss of each node
};

// The worst findings first.
std::vector<core::server::Finding> examine(const Call& call, DoctorScope scope);

}  // namespace cli::enroll
