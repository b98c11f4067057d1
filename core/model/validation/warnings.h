// SPDX-License-Identifier: MPL-2.0
// Warnings about settings of a job that are stored and returned, but have no effect in this release. Settings
// whose absence would do harm are refused by validate() instead.
#pragma once

#include <string>
#include <vector>

#include "core/model/job/job.h"

namespace core::model {

// One sentence for each warning. `job` may be as written or canonicalize()d; only the former still has the
// tokens, which cause warnings too.
std::vector<std::string> warnings(const Job& job);
// "2 warning(s):" and a line for each, as the API returns them; empty if there are none.
std::string warning_text(const std::vector<std::string>& warnings);

}  // namespace core::model
