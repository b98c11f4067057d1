// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/inherited.h"

#include <linux/keyctl.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <string>

#include "agent/client/posix.h"

namespace agent::client {

void shed_privileged_treatment(int oom_score_adj) {
  (void)posix::write_file("/proc/self/oom_score_adj", std::to_string(oom_score_adj));
  const sched_param none{};
  (void)::sched_setscheduler(0, SCHED_OTHER, &none);
  (void)::setpriority(PRIO_PROCESS, 0, 0);
  constexpr int kOneProcess = 1;  // IOPRIO_WHO_PROCESS; some releases of <linux/ioprio.h> are not valid C++
  (void)::syscall(SYS_ioprio_set, kOneProcess, 0, 0);
}

void leave_keyring() { (void)::syscall(SYS_keyctl, KEYCTL_JOIN_SESSION_KEYRING, nullptr); }

}  // namespace agent::client
