// SPDX-License-Identifier: MPL-2.0
// Signals to other processes. kill(2) takes 0 for the caller's own group and -1 for every process that it may
// signal, so a pid that was never set must not reach it: the agent runs as root.
#pragma once

#include <signal.h>

#include "core/base/assert.h"

namespace agent::client {

inline void signal_process(int pid, int signal) {
  ASSERT(pid > 1);
  ::kill(pid, signal);
}

inline void signal_process_group(int leader, int signal) {
  ASSERT(leader > 1);
  ::kill(-leader, signal);
}

}  // namespace agent::client
