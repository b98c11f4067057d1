// SPDX-License-Identifier: MPL-2.0
// The output of `-plan` for `operator snapshot restore` and `cluster init -restore`.
#pragma once

#include <string>

#include "core/server/cluster/restore_plan.h"

namespace cli {

// One for each allocation that the restore separates from its sticky disk.
std::vector<std::string> disk_warnings(const core::server::RestorePlan& plan);
std::string restore_plan_text(const core::server::RestorePlan& plan);

}  // namespace cli
