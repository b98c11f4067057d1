// SPDX-License-Identifier: MPL-2.0
// Limits on listing the processes of a task.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Processes of a task

/// Processes of one task that are listed
inline constexpr size_t kListedProcessesMax = 1000;
/// Command line of a listed process | {}; the rest is cut off
inline constexpr size_t kListedCommandBytesMax = 4096;

}  // namespace core::limits
