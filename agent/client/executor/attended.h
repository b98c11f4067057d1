// SPDX-License-Identifier: MPL-2.0
// Runs a command inside a task for an interactive session, with or without a terminal. The agent writes
// terminal sizes to descriptor 3 and closes it to end the command.
//
// Without a terminal the command uses this process's own stdin, stdout and stderr. With one, this process
// copies the data between these streams and the terminal.
#pragma once

#include <cstdint>

#include "agent/client/posix.h"

namespace agent::client {

inline constexpr int kTalk = 3;
// The message format on kTalk.
struct TerminalSize {
  std::uint16_t rows = 0, columns = 0;
};
// Waits a moment for the session's first size. A client without a terminal of its own sends none.
TerminalSize first_terminal_size();

struct TerminalPair {
  posix::Descriptor ours, command;
};
// Opens a terminal in the /dev that this process sees, owned by `user`.
core::Result<TerminalPair> open_terminal(std::uint32_t user);
// Makes it the controlling terminal of the calling process, which must lead its session.
void take_terminal(int terminal);

// Returns a descriptor (pidfd) that becomes readable when the process ends; -1 if it has ended or the kernel
// has no pidfds.
int open_life(std::int32_t pid);

struct Attended {
  int child = 0;
  int task = -1;              // from open_life()
  int terminal = -1;          // our side of the terminal
  bool in_container = false;  // the command runs in a container
  bool relays = false;        // the child is the OCI runtime, and not the command
};
// Waits for the command and returns its exit code, or 128 plus the signal that ended it. REQUIRES: SIGCHLD is
// blocked.
int attend(const Attended& command);

}  // namespace agent::client
