// SPDX-License-Identifier: MPL-2.0
// Formats the next launch times of periodic jobs.
#pragma once

#include <string>

#include "core/model/job/job.h"

namespace cli {

// "2026-11-22T10:00:00Z (12m5s from now)", "none (job stopped)"; REQUIRES: the job is periodic.
std::string next_launch_text(const core::model::Job& job, core::WallTime now);
// The next three, so that users can check a schedule that they have just written.
std::string next_launches_text(const core::model::Job& job, core::WallTime now);
// Those of the three that follow the first; empty if there are none.
std::string later_launches_text(const core::model::Job& job, core::WallTime now);

}  // namespace cli
