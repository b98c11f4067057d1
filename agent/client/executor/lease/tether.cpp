// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/lease/tether.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <unistd.h>

#include <cstdlib>

#include "core/base/assert.h"

namespace agent::client {
namespace {

bool is_unhandled_fault(int pid, int signal) {
  if (signal != SIGSEGV && signal != SIGBUS && signal != SIGILL && signal != SIGFPE && signal != SIGTRAP &&
      signal != SIGSYS)
    return false;
  siginfo_t info{};
  if (::ptrace(PTRACE_GETSIGINFO, pid, nullptr, &info) != 0 || info.si_code <= 0) return false;  // kill(2)
  const auto status = posix::read_file("/proc/" + std::to_string(pid) + "/status");
  const std::string_view key = "\nSigCgt:";
  const auto at = status.ok() ? status->find(key) : std::string::npos;
  if (at == std::string::npos) return false;
  return (std::strtoull(status->c_str() + at + key.size(), nullptr, 16) >> (signal - 1) & 1) == 0;
}

}  // namespace

// Whichever end of the pipe is closed first, the other sends its signal.
GroupTether::GroupTether(int leader) {
  ASSERT(leader > 1);
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return;
  read_ = posix::Descriptor(ends[0]);
  write_ = posix::Descriptor(ends[1]);
  for (const int end : ends) {
    ::fcntl(end, F_SETOWN, -leader);
    ::fcntl(end, F_SETSIG, SIGKILL);
    ::fcntl(end, F_SETFL, O_ASYNC);
  }
}

bool tether_container(int pid) { return ::ptrace(PTRACE_SEIZE, pid, nullptr, long{PTRACE_O_EXITKILL}) == 0; }

void resume_tethered(int pid, int stop) {
  const int signal = stop & 0xff;
  if (stop >> 8 == PTRACE_EVENT_STOP)  // with SIGTRAP it was continued; otherwise it stays stopped
    ::ptrace(signal == SIGTRAP ? PTRACE_CONT : PTRACE_LISTEN, pid, nullptr, nullptr);
  else  // a fault does not end the first process of a namespace while it is traced
    ::ptrace(is_unhandled_fault(pid, signal) ? PTRACE_DETACH : PTRACE_CONT, pid, nullptr, long{signal});
}

}  // namespace agent::client
