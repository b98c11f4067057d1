// SPDX-License-Identifier: MPL-2.0
// `nomad executor`: the process that forks the supervisors of tasks. Each agent starts one, with a socket as
// descriptor 3. For each task it sends two descriptors over that socket: the connection for the new
// supervisor, and the lock file that the supervisor holds.
//
// Forking from one small process keeps supervisors small, because they share its memory pages and load
// nothing. If a supervisor is killed, its children are reparented to this process, which kills them too; this
// works without control groups and for processes in other sessions. So the process ends only when its
// agent and all its supervisors have.
#pragma once

namespace agent::client {

// `nomad executor try` prints what tasks can use on this host (see trial.h), and ends.
inline constexpr const char* kTry = "try";

// Call this first in main, before any initialisation, if argv[1] is "executor".
int executor_main(int argc, char** argv);

}  // namespace agent::client
