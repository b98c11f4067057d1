// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/executor.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <tuple>
#include <utility>
#include <vector>

#include "agent/client/executor/descriptors.h"
#include "agent/client/executor/inherited.h"
#include "agent/client/executor/inside.h"
#include "agent/client/executor/lease/guard.h"
#include "agent/client/executor/signals.h"
#include "agent/client/executor/supervisor.h"
#include "agent/client/executor/trial.h"

namespace agent::client {
namespace {

constexpr int kAgentSocket = 3;
constexpr int kDescriptors = 2;

// Reaps dead children. If a supervisor was killed, its children are now ours: kills every child that is not a
// supervisor.
void look_after_the_dead(std::vector<int>& supervisors, int signals) {
  signalfd_siginfo info{};
  while (::read(signals, &info, sizeof info) == sizeof info) {
  }
  for (int pid = 0; (pid = ::waitpid(-1, nullptr, WNOHANG)) > 0;) std::erase(supervisors, pid);
  for (const int child : children())
    if (std::find(supervisors.begin(), supervisors.end(), child) == supervisors.end())
      signal_process(child, SIGKILL);
}

int open_child_signals() {
  sigset_t heard;
  ::sigemptyset(&heard);
  ::sigaddset(&heard, SIGCHLD);
  ::sigprocmask(SIG_BLOCK, &heard, nullptr);
  return ::signalfd(-1, &heard, SFD_CLOEXEC | SFD_NONBLOCK);
}

}  // namespace

int executor_main(int argc, char** argv) {
  if (argc > 2 && std::strcmp(argv[2], kTry) == 0) {
    std::fputs(trial_text(try_host()).c_str(), stdout);
    return std::fflush(stdout) == 0 ? 0 : 1;
  }
  if (argc > 2 && std::strcmp(argv[2], kInside) == 0) return run_inside(argc - 2, argv + 2);
  if (argc > 2 && std::strcmp(argv[2], kGuard) == 0) return run_guard(argc - 2, argv + 2);
  if (::fcntl(kAgentSocket, F_GETFD) < 0) {
    std::fputs("nomad executor is started by the agent, not by hand\n", stderr);
    return 1;
  }
  ::setsid();
  std::ignore = ::chdir("/");
  ::prctl(PR_SET_NAME, "nomad-executor", 0, 0, 0);
  // Do not keep the agent's terminal and log open, and ignore signals meant for the agent.
  ::close_range(kAgentSocket + 1, ~0U, 0);
  const int nothing = ::open("/dev/null", O_RDWR | O_CLOEXEC);
  for (int fd = 0; fd < 3; ++fd) ::dup2(nothing, fd);
  ::close(nothing);
  ::umask(022);
  leave_keyring();
  ::signal(SIGINT, SIG_IGN);
  ::signal(SIGHUP, SIG_IGN);
  ::signal(SIGPIPE, SIG_IGN);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
  const int signals = open_child_signals();
  std::vector<int> supervisors;
  const auto tree = find_cgroup_tree();
  let_go_of_code();
  int descriptors[kDescriptors];
  for (int agent = kAgentSocket; agent >= 0 || !children().empty();) {
    pollfd ready[] = {{agent, POLLIN, 0}, {signals, POLLIN, 0}};
    if (::poll(ready, 2, -1) < 0 && errno != EINTR) return 1;
    if (ready[1].revents != 0) look_after_the_dead(supervisors, signals);
    if (ready[0].revents == 0) continue;
    if (!receive_descriptors(kAgentSocket, descriptors)) {  // the agent has ended
      ::close(std::exchange(agent, -1));
      continue;
    }
    const int pid = ::fork();
    if (pid > 0) supervisors.push_back(pid);
    if (pid == 0) {
      ::close(kAgentSocket);
      ::close(signals);
      ::_exit(supervise(posix::Descriptor(descriptors[0]), posix::Descriptor(descriptors[1]), tree));
    }
    // If the fork failed, closing the connection tells the agent.
    for (const int fd : descriptors) ::close(fd);
  }
  return 0;
}

}  // namespace agent::client
