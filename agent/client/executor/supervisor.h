// SPDX-License-Identifier: MPL-2.0
// The supervisor process of one task: starts the task, owns its control group and namespaces, moves its
// output to log files, stops it on request or when its lease runs out, and records how it ended. It continues
// when the agent ends. If the supervisor dies, the kernel kills the task.
//
// Uses little memory: no threads, and hardly any heap while the task runs.
#pragma once

#include "agent/client/executor/cgroup.h"
#include "agent/client/posix.h"

namespace agent::client {

// Runs until the task has ended, and returns the exit status for this process. `agent`: a connected Unix
// socket that first delivers a Launch. `lock`: kept open, so that others can see that this supervisor is
// alive. `tree`: this host's control groups, read once for all supervisors.
int supervise(posix::Descriptor agent, posix::Descriptor lock, const CgroupTree& tree);

// Children of the calling process, which must have a single thread.
std::vector<int> children();
// Children of another process, in the order in which they were started or adopted.
std::vector<int> children_of(int pid);

// Releases the memory pages of program code. Starting a task uses far more code than waiting for it; the
// pages come unchanged from the binary, so the kernel loads those that are needed again.
void let_go_of_code();

}  // namespace agent::client
