// SPDX-License-Identifier: MPL-2.0
// Groups that somebody has stopped while their job goes on.
#pragma once

#include <string>
#include <vector>

#include "core/model/job/job.h"

namespace core::model {

// One that may end by itself, such as a migration, counts only if another waits for it to run.
std::vector<std::string> stopped_groups(const Job& job);

}  // namespace core::model
