// SPDX-License-Identifier: MPL-2.0
// The problems of volumes whose data is not where the servers expect it.
#pragma once

#include <vector>

#include "core/health/problem.h"
#include "core/model/view.h"

namespace core::server {

std::vector<health::Suspicion> copy_problems(const model::StateView& view);

}  // namespace core::server
