// SPDX-License-Identifier: MPL-2.0
// The steps between fork and exec in the new process of a task.
//
// The first process of an isolated task's PID namespace runs our code, not the task. The kernel discards
// signals that a namespace's first process does not handle, so this process forwards signals to the task. It
// also reaps orphaned processes.
#pragma once

#include "agent/client/executor/cgroup.h"
#include "agent/client/executor/wire.h"
#include "agent/client/posix.h"

namespace agent::client {

struct ChildPipes {  // all closed on exec
  int gate = -1;     // a byte: start the task; closed without one: the supervisor has died
  int report = -1;   // why the task could not be started; closed without text: it was started
  int status = -1;   // wait status of an isolated task
  int out = -1;      // stdout and stderr
  int err = -1;
  int in = -1;  // -1: /dev/null
};

// Never returns. `cgroup` may be null; otherwise the task joins it before its first instruction.
// `supervisor`: pid of the process that forked, for tasks in the same PID namespace.
[[noreturn]] void become_task(const Launch& launch, const ChildPipes& pipes, const Cgroup* cgroup,
                              int supervisor);

// Finds a command: in the task's directory (local/ first, then the directory itself), as an absolute path, or
// in `path`, which has the format of $PATH. A file in the task's directory is made executable if it
// resolves to a file in one of the directories `own`, and not in a volume that is mounted there.
core::Result<std::string> find_command(const std::string& command, const std::string& task_dir,
                                       std::string_view path, const std::vector<std::string>& own);

}  // namespace agent::client
