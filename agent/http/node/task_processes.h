// SPDX-License-Identifier: MPL-2.0
// /v1/client/allocation/:alloc/processes and /counters: core/usage/processes.h for each running task.
#pragma once

#include "agent/http/api.h"

namespace agent::http {

// Command lines may hold secrets, so this needs the right to run `ps` in the task.
void allocation_processes(const Call& call);
void allocation_counters(const Call& call);

}  // namespace agent::http
