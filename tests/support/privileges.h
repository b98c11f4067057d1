// SPDX-License-Identifier: MPL-2.0
// Root in an unprivileged container may change users, but not mounts, namespaces or control groups.
#pragma once

#include <sched.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

namespace test {

inline bool is_privileged() {
  static const bool kPrivileged = [] {
    const pid_t child = ::fork();
    if (child == 0)
      ::_exit(::unshare(CLONE_NEWNS | CLONE_NEWNET) == 0 &&
                      ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0
                  ? 0
                  : 1);
    int status = 1;
    return child > 0 && ::waitpid(child, &status, 0) == child && status == 0;
  }();
  return kPrivileged;
}

}  // namespace test
