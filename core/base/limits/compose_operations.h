// SPDX-License-Identifier: MPL-2.0
// The limits of the procedures of Compose projects.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Procedures of Compose projects

/// Jobs that one `compose up` hands to the servers: the project's, and one for each changed schedule. It
/// registers more than that one by one
inline constexpr std::size_t kOperationJobsMax = 64;
/// Time for which `nomad procedure list -all` shows a project's last procedures, at least
inline constexpr Duration kOperationsKeptFor = 24h;

}  // namespace core::limits
