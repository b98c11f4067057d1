// SPDX-License-Identifier: MPL-2.0
// Keeps other users of the host out of a task's secrets. Usually the allocation's directory does that, which
// only the agent may enter. It is open if an operator has opened alloc_dir, for example for programs that
// collect logs, or if a raw_exec task of the group has a `user`. Then each task's secrets are closed instead.
#pragma once

#include "agent/client/task_start.h"

namespace agent::client {

// A setup step, for before all that write secrets.
MakeStep close_secrets(net::uv::Loop& loop, std::string alloc_root);

}  // namespace agent::client
