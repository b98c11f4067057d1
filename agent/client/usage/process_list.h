// SPDX-License-Identifier: MPL-2.0
// The processes of a task, and their input and output, from /proc. Call these on a worker.
#pragma once

#include "agent/client/driver.h"
#include "core/usage/processes.h"

namespace agent::client {

// Both return an error if the task has ended.
core::Result<core::usage::ProcessList> list_processes(const ReadUse& read_use, core::WallTime now);
core::Result<core::usage::TaskCounters> read_counters(const ReadUse& read_use);

}  // namespace agent::client
