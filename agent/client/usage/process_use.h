// SPDX-License-Identifier: MPL-2.0
// Resource use of a task's processes, from their control group or from /proc.
#pragma once

#include "agent/client/driver.h"
#include "agent/client/executor/cgroup.h"

namespace agent::client {

// Covers the process and all its descendants. Errc::not_found if it has ended.
core::Result<TaskUse> use_of_tree(std::int32_t pid);
core::Result<TaskUse> use_of_cgroup(const Cgroup& group);

}  // namespace agent::client
