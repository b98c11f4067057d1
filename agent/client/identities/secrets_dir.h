// SPDX-License-Identifier: MPL-2.0
// Keeps other users of the host out of a task's secrets. Usually the node's alloc_dir does that, which the
// agent creates for itself alone. If an operator has opened it, for example for programs that collect logs,
// the secrets of each task are closed instead.
#pragma once

#include "agent/client/task_start.h"

namespace agent::client {

// A setup step, for before all that write secrets.
MakeStep close_secrets(net::uv::Loop& loop, std::string alloc_root);

}  // namespace agent::client
