// SPDX-License-Identifier: MPL-2.0
// The problems of a standby that is missing or lags, and the notice of what an automatic failover has lost.
#pragma once

#include <vector>

#include "core/health/problem.h"
#include "core/model/view.h"

namespace core::server {

std::vector<health::Suspicion> standby_problems(const model::StateView& view, WallTime now);

}  // namespace core::server
