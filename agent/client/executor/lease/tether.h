// SPDX-License-Identifier: MPL-2.0
// Lets the kernel kill a task when the calling process dies, even if all other processes of this program die
// with it. The parent death signal does that only for a direct child that has asked for it.
#pragma once

#include "agent/client/posix.h"

namespace agent::client {

// Kills a process group when it is destroyed. The caller must not fork while it exists.
class GroupTether {
 public:
  explicit GroupTether(int leader);

 private:
  posix::Descriptor read_{-1}, write_{-1};
};

// For the first process of a container, which ignores the signal of a GroupTether. The caller becomes its
// tracer, so no debugger can attach to it, and must call resume_tethered() for each stop that wait() reports.
// False if the kernel does not allow it.
bool tether_container(int pid);
// `stop`: si_status of waitid().
void resume_tethered(int pid, int stop);

}  // namespace agent::client
