// SPDX-License-Identifier: MPL-2.0
// Starts a container with an OCI runtime. The runtime detaches, and the container's first process becomes the
// supervisor's child, as that of any other task is.
#pragma once

#include "agent/client/executor/wire.h"
#include "agent/client/posix.h"

namespace agent::client {

// In the supervisor's child: mounts the root file system where the host does not see it, writes the bundle,
// and becomes the runtime. Returns only an error.
core::Error become_runtime(const ContainerLaunch& container);

// In the supervisor: waits until the runtime has ended, and returns the container's process.
core::Result<int> await_runtime(const ContainerLaunch& container, int runtime);

// A call of the runtime that runs a command in a container. It reads `process` from this process.
//
// With a terminal the runtime detaches and hands the terminal over, instead of relaying it: crun 1.8 would
// print a command's last output as an error message, and would pass on no change of the size.
struct RuntimeExec {
  std::vector<std::string> words;
  posix::Descriptor process{-1};
  posix::Descriptor console{-1};  // the socket that gets the terminal
  std::string files = {};         // how the paths of that socket and of the pid file begin
};
// `words`: RUNTIME --root STATES BUNDLE CHANGES COMMAND [ARG...]. The bundle has the container's id as its
// name. CHANGES is a core::container::ExecChanges as JSON.
core::Result<RuntimeExec> runtime_exec(std::vector<std::string> words, bool terminal);

struct RunningCommand {
  int child = 0;               // the command; if it has not started, the runtime, which has ended
  posix::Descriptor terminal;  // -1 if the runtime has made none
};
// Waits until a runtime that detaches has ended. REQUIRES: this process is a subreaper.
RunningCommand adopt_command(const RuntimeExec& exec, int runtime);

// The runtime sends a container's terminal to this socket.
core::Result<posix::Descriptor> listen_for_terminal(const ContainerLaunch& container);
core::Result<posix::Descriptor> receive_terminal(int listener);

}  // namespace agent::client
